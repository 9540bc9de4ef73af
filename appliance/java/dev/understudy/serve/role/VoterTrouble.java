package dev.understudy.serve.role;

/** Why the voter of this process cannot be counted on, and what a person does about it. */
public record VoterTrouble(String reason, Remedy remedy) {
    /** For advice without a command. */
    public VoterTrouble(String reason, String advice) {
        this(reason, Remedy.of(advice));
    }
}
