package dev.understudy.pair.peering;

/**
 * What became of something that an operator asked for.
 *
 * @param done whether it was done
 * @param text what to tell the operator, one line or several, without a final newline
 */
public record RequestOutcome(boolean done, String text) {}
