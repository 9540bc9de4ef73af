package dev.understudy.serve.configuration;

/** Who decides which of several servers is active (docs/failover.md). */
public enum FailoverMode {
    /** A person. A server starts as what its options say, and goes on as active if it was. */
    MANUAL("manual"),
    /** Something outside, such as Pacemaker, by control commands. A server starts as backup. */
    EXTERNAL("external"),
    /** A majority of the voters. A server starts as backup. */
    VOTE("vote");

    private final String word;

    FailoverMode(String word) {
        this.word = word;
    }

    /** The word for it in options. */
    public String word() {
        return word;
    }

    /** Whether a server starts as backup whatever it was before, and waits until it is told to be active. */
    public boolean startsAsBackup() {
        return this != MANUAL;
    }

    /**
     * Reads the word.
     *
     * @throws AdministrationException when it is none
     */
    public static FailoverMode parse(String word) {
        for (FailoverMode mode : values()) {
            if (mode.word.equals(word)) {
                return mode;
            }
        }
        throw new AdministrationException("must be \"manual\", \"external\" or \"vote\"");
    }
}
