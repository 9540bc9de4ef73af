package dev.understudy.serve.forward;

import dev.understudy.data.json.JsonReader;

/**
 * The envelope of the transactions that a member passes on to the leader.
 *
 * @param from the id of that member
 * @param origin which start of it
 * @param term the term whose leader is to take them
 * @param transactions a reader at their array
 */
record ForwardedBatch(String from, String origin, long term, JsonReader transactions) {
    /**
     * The origin of a transaction travels among its client's locks, behind this mark. No lock can have such a name.
     * Its number is the same for all transactions of a connection, so that they share their turns.
     */
    static final String ORIGIN_MARK = "=";
    /** Travels in the same way, if the client holds locks. Without it, a leader of release 1.1.0 can accept an assert that it has not checked. */
    static final String REPORTS_MARK = "+";
    /** In place of an answer: the transaction had no effect, and its member is to send it again with the locks that the client holds now. */
    static final byte[] REPEAT = {'0'};
    /** In place of an answer, only in pairs: the transaction may have had an effect, and no reply will come. */
    static final byte[] UNKNOWN = {'1'};

    /** Returns null when a member of the object is missing. Members that a later release has added are skipped. */
    static ForwardedBatch read(JsonReader message) {
        String from = null;
        String origin = null;
        long term = IncomingTransactions.NO_TERM;
        int transactions = -1;
        message.beginObject();
        while (message.nextMember()) {
            switch (message.name()) {
                case "from" -> from = message.readString();
                case "origin" -> origin = message.readString();
                case "term" -> term = message.readLong();
                case "all" -> {
                    message.peek();
                    transactions = message.position();
                    skipTransactions(message);
                }
                default -> message.skipValue();
            }
        }
        if (from == null || origin == null || term == IncomingTransactions.NO_TERM || transactions < 0) {
            return null;
        }
        return new ForwardedBatch(from, origin, term, new JsonReader(message.text(), transactions, message.position()));
    }

    /** Skips each request by itself, because it may be nested as deeply as the reader allows. */
    private static void skipTransactions(JsonReader all) {
        for (all.beginArray(); all.nextElement(); ) {
            for (all.beginArray(); all.nextElement(); ) {
                all.skipValue();
            }
        }
    }
}
