package dev.understudy.serve.role;

/** Why the voter of this process cannot be counted on, and what a person does about it. */
public record VoterTrouble(String reason, String remedy) {}
