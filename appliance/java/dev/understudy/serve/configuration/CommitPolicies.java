package dev.understudy.serve.configuration;

import dev.understudy.serve.role.CommitPolicy;

/** Commit policies as operators write them: {@code async}, {@code sync[:N]}, {@code sync-strict[:N]}. */
public final class CommitPolicies {
    /** The maximum lag when nothing else is said. */
    public static final long DEFAULT_MAXIMUM_LAG_RECORDS = 10_000;

    private static final String MEANT = "must be \"async\", \"sync\" or \"sync-strict\"; the last two accept a number of backups, as in \"sync:2\"";

    private CommitPolicies() {}

    /**
     * Reads a policy.
     *
     * @param maximumLagRecords the maximum lag, or null when nothing is said of it
     * @throws AdministrationException saying what is wrong
     */
    public static CommitPolicy parse(String text, Long maximumLagRecords) {
        int colon = text.indexOf(':');
        String word = colon < 0 ? text : text.substring(0, colon);
        if (word.equals("async") && colon < 0) {
            return new CommitPolicy.Async(maximumLagRecords == null ? DEFAULT_MAXIMUM_LAG_RECORDS : maximumLagRecords);
        }
        int backups = colon < 0 ? 1 : number(text.substring(colon + 1));
        return switch (word) {
            case "sync" -> new CommitPolicy.Sync(backups);
            case "sync-strict" -> new CommitPolicy.SyncStrict(backups);
            default -> throw new AdministrationException(MEANT);
        };
    }

    private static int number(String text) {
        try {
            int number = Integer.parseInt(text);
            if (number > 0) {
                return number;
            }
        } catch (NumberFormatException e) {
            // Said below.
        }
        throw new AdministrationException(MEANT);
    }

    /**
     * Reads a maximum lag.
     *
     * @throws AdministrationException saying what is wrong
     */
    public static long parseLag(String text) {
        try {
            long records = Long.parseLong(text);
            if (records > 0) {
                return records;
            }
        } catch (NumberFormatException e) {
            // Said below.
        }
        throw new AdministrationException("must be a number of records, 1 or more");
    }

    /** The text that {@link #parse} reads, without the maximum lag. */
    public static String text(CommitPolicy policy) {
        return switch (policy) {
            case CommitPolicy.Async async -> "async";
            case CommitPolicy.Sync(int backups) -> "sync:" + backups;
            case CommitPolicy.SyncStrict(int backups) -> "sync-strict:" + backups;
        };
    }
}
