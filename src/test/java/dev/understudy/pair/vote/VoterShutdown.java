package dev.understudy.pair.vote;

/** Lets tests in other packages restart a voter on its directory. */
public final class VoterShutdown {

    private VoterShutdown() {
    }

    /** Returns when the directory can be used again. */
    public static void complete(VotedRegisters voter) {
        voter.closeCompletely();
    }
}
