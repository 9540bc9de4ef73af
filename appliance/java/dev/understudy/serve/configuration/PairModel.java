package dev.understudy.serve.configuration;

/** The service model that "_Server" tells of a database that several servers have. */
public enum PairModel {
    /** As Open vSwitch's server does: clients cannot tell who is active. */
    STANDALONE("standalone"),
    /** As of a cluster whose leader is the active server: clients that look for the leader find it. */
    CLUSTERED("clustered");

    private final String word;

    PairModel(String word) {
        this.word = word;
    }

    /** The word for it in options, and in "_Server". */
    public String word() {
        return word;
    }

    /**
     * Reads the word.
     *
     * @throws AdministrationException when it is none
     */
    public static PairModel parse(String word) {
        for (PairModel model : values()) {
            if (model.word.equals(word)) {
                return model;
            }
        }
        throw new AdministrationException("must be \"standalone\" or \"clustered\"");
    }
}
