package dev.understudy.pair.protocol;

import dev.understudy.serve.role.Epoch;
import dev.understudy.serve.role.ServerId;

/**
 * What a server has to say when it is decided who begins the first epoch.
 *
 * @param records how many records its database has ever had; none in one that is new
 * @param epoch the latest epoch that it knows of
 * @param isWritten whether it is to be active, or is
 */
public record FirstEpochClaim(ServerId server, long records, Epoch epoch, boolean isWritten) {
    /**
     * Why a server that remembers no epoch does not begin one although it is to be active, or null when the other does not object. Of two servers that are both
     * to be active, only one gives way.
     */
    public String obstacle(FirstEpochClaim other) {
        if (!other.epoch.equals(Epoch.NONE)) {
            return other.isWritten ? "both servers are configured as active, and " + other.server + " is already active"
                    : other.server + " has already seen a promotion, in epoch " + other.epoch;
        } else if (records == 0 && other.records > 0) {
            return "the local database is empty, and " + other.server + " has data";
        }
        boolean isFuller = records > 0 && other.records == 0;
        return other.isWritten && !isFuller && server.compareTo(other.server) > 0
                ? "both servers are configured as active, and " + other.server + " wins because its name sorts first" : null;
    }
}
