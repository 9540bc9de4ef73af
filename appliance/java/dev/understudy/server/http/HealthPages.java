package dev.understudy.server.http;

import dev.understudy.net.group.Health;
import dev.understudy.serve.role.PeerStatus;
import dev.understudy.server.metrics.CopyStatus;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Answers 200 for yes and 503 for no, to load balancers and probes. A question is about all databases, or about that which the parameter {@code db} names;
 * the answer is yes when it is for each of them. The text says of each what it is.
 */
final class HealthPages {
    private final Supplier<List<CopyStatus>> server;

    private HealthPages(Supplier<List<CopyStatus>> server) {
        this.server = server;
    }

    /**
     * All pages, by their paths. None of them blocks.
     *
     * @param server what it is for each database; null as long as some are missing that shall be there: then every answer but that to {@code /livez} is no
     */
    static Map<String, Function<PageQuery, HttpAnswer>> all(Supplier<List<CopyStatus>> server) {
        HealthPages pages = new HealthPages(server);
        return Map.of(
                "/livez", question -> HttpAnswer.text(HttpAnswer.OK, "alive"),
                "/readyz", pages.about(question -> CopyStatus::isReady, true),
                "/health", pages.about(question -> copy -> copy.health() != Health.BROKEN, true),
                "/primary", pages.about(question -> CopyStatus::isActive, false),
                "/replica", pages.about(HealthPages::replica, false),
                "/sync", pages.about(question -> copy -> !copy.isActive() && copy.follows() && copy.isInSync(), false));
    }

    /** Whether a copy may be read from: it follows, and lacks no more than the parameter {@code lag} says, in records. */
    private static Predicate<CopyStatus> replica(PageQuery question) {
        String lag = question.get("lag");
        long limit = lag == null ? Long.MAX_VALUE : Long.parseLong(lag);
        return copy -> !copy.isActive() && copy.follows() && (lag == null || copy.lagRecords() != CopyStatus.UNKNOWN && copy.lagRecords() <= limit);
    }

    /**
     * A question about databases.
     *
     * @param condition makes of the question what is asked of each; a number that is none is a bad request
     * @param ofNone the answer of a server without databases
     */
    private Function<PageQuery, HttpAnswer> about(Function<PageQuery, Predicate<CopyStatus>> condition, boolean ofNone) {
        return question -> {
            List<CopyStatus> all = server.get();
            if (all == null) {
                return HttpAnswer.text(HttpAnswer.UNAVAILABLE, "starting");
            }
            Predicate<CopyStatus> asked;
            try {
                asked = condition.apply(question);
            } catch (NumberFormatException e) {
                return HttpAnswer.text(HttpAnswer.BAD_REQUEST, "the parameter lag must be a number of transactions, such as lag=100");
            }
            String name = question.get("db");
            List<CopyStatus> copies = all.stream().filter(copy -> name == null || copy.database().equals(name)).toList();
            if (name != null && copies.isEmpty()) {
                return HttpAnswer.text(HttpAnswer.NOT_FOUND, "there is no such database on this server; check the name");
            }
            boolean isYes = copies.isEmpty() ? ofNone : copies.stream().allMatch(asked);
            return HttpAnswer.text(isYes ? HttpAnswer.OK : HttpAnswer.UNAVAILABLE, String.join("\n", copies.stream().map(HealthPages::describe).toList()));
        };
    }

    /** No more than everybody may know. */
    private static String describe(CopyStatus copy) {
        String state = copy.health() == Health.BROKEN ? ", in trouble" : copy.isActive() || copy.role().equals(PeerStatus.WITNESS) ? ""
                : copy.follows() ? ", following" : ", not following";
        return copy.database() + ": " + copy.role() + state + (copy.health() == Health.DEGRADED ? ", degraded" : "");
    }
}
