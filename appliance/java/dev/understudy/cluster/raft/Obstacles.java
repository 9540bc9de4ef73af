package dev.understudy.cluster.raft;

import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Why transfers of the log make no progress. Logs each reason once it has lasted, and keeps it for the status. Thread-safe. */
public final class Obstacles {
    /** Shorter failures are normal while servers start and leaders change. */
    private static final long REPORT_AFTER_NS = TimeUnit.SECONDS.toNanos(2);
    /** A failure that has not been repeated for this long is over. Longer than a call that times out. */
    private static final long EXPIRY_NS = TimeUnit.SECONDS.toNanos(8);

    /** The wording of one cause may vary from attempt to attempt, so another reason is not logged sooner. */
    private static final long LOG_PAUSE_NS = TimeUnit.SECONDS.toNanos(10);
    private static final Logger LOG = LoggerFactory.getLogger("raft");

    private final Map<String, Obstacle> byMember = new ConcurrentHashMap<>();

    /** @param logged the last reason that was logged, without its numbers; or null */
    private record Obstacle(String reason, long sinceNs, long lastNs, String logged, long loggedNs) {
        boolean isExpired(long nowNs) {
            return nowNs - lastNs > EXPIRY_NS;
        }
    }

    /** An attempt to bring a member up to date has failed. One thread at a time for each member. */
    public void failed(String member, String reason) {
        long nowNs = System.nanoTime();
        Obstacle before = byMember.get(member);
        if (before == null || before.isExpired(nowNs)) {
            before = new Obstacle(reason, nowNs, nowNs, null, nowNs - LOG_PAUSE_NS);
        }
        String pattern = reason.replaceAll("[-0-9a-f]*[0-9][-0-9a-f]*", "");
        boolean isLogged = nowNs - before.sinceNs >= REPORT_AFTER_NS && nowNs - before.loggedNs >= LOG_PAUSE_NS && !pattern.equals(before.logged);
        if (isLogged) {
            LOG.warn("{}", reason);
        }
        byMember.put(member, new Obstacle(reason, before.sinceNs, nowNs, isLogged ? pattern : before.logged, isLogged ? nowNs : before.loggedNs));
    }

    public void clear(String member) {
        byMember.remove(member);
    }

    /** What keeps one member from making progress; or null. */
    String of(String member) {
        Obstacle obstacle = byMember.get(member);
        return obstacle == null || obstacle.logged == null || obstacle.isExpired(System.nanoTime()) ? null : obstacle.reason;
    }

    /** The same for all members, in one line; or null. */
    public String all() {
        String all = byMember.keySet().stream().sorted().map(this::of).filter(Objects::nonNull).collect(Collectors.joining("; "));
        return all.isEmpty() ? null : all;
    }
}
