package dev.understudy.serve.role;

/**
 * One change of what a server is for a database.
 *
 * @param timeMs when, in ms since 1970
 * @param role what it became, in one word
 * @param epoch the epoch in which that was
 * @param reason why, in a few words
 */
public record RoleChange(long timeMs, String role, Epoch epoch, String reason) {}
