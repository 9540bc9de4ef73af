package dev.understudy.serve.readiness;

import dev.understudy.net.group.Health;
import dev.understudy.net.socket.Remote;
import dev.understudy.serve.health.Finding;
import dev.understudy.serve.health.FindingCode;
import dev.understudy.serve.readiness.Offer.Authority;
import dev.understudy.serve.readiness.Offer.OpenRemote;
import dev.understudy.serve.role.Remedy;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Judges whether another server would serve this one's clients and take their writes. Status, checks, metrics and drains all use this judgement. */
final class Succession {
    private final String peer;
    private final Offer own;
    private final Offer other;
    /** The other server's remotes that this one does not have, and that no remote has been matched with yet. */
    private final List<OpenRemote> spare;
    private final Map<OpenRemote, Optional<OpenRemote>> counterparts = new HashMap<>();

    private Succession(String peer, Offer own, Offer other) {
        this.peer = peer;
        this.own = own;
        this.other = other;
        this.spare = new ArrayList<>(other.remotes().stream().filter(theirs -> own.remotes().stream().noneMatch(theirs::isAt)).toList());
    }

    /** The first reason why it would not. A server without an offer, such as a witness, is judged by its faults and its policy. */
    static Optional<Finding> obstacle(Profile own, Collection<Demand> demands, String peer, Profile other) {
        if (!other.fault().isEmpty()) {
            return Optional.of(new Finding(FindingCode.PEER_PROBE, peer, Health.DEGRADED, peer + " reports: " + other.fault(),
                    Remedy.of("for advice, run on " + peer, "understudy", "check")));
        }
        return own.conflict(peer, other).or(() -> own.offer() == null || other.offer() == null ? Optional.empty()
                : new Succession(peer, own.offer(), other.offer()).unmet(demands));
    }

    private Optional<Finding> unmet(Collection<Demand> demands) {
        return demands.stream().sorted(Comparator.comparing(Demand::database).thenComparing(Demand::remote)).map(this::unmet).flatMap(Optional::stream)
                .findFirst();
    }

    private Optional<Finding> unmet(Demand demand) {
        if (!other.databases().contains(demand.database())) {
            return finding("it has no copy of the database " + demand.database(),
                    "replicate that database to " + peer + ", or serve it from a separate process");
        }
        // The clients of a remote that has just been removed are about to be disconnected.
        return own.remotes().stream().filter(remote -> remote.target().equals(demand.remote())).findFirst().flatMap(remote -> unmet(demand, remote));
    }

    private Optional<Finding> unmet(Demand demand, OpenRemote remote) {
        OpenRemote theirs = counterparts.computeIfAbsent(remote, this::counterpart).orElse(null);
        if (theirs == null) {
            return finding("it has no remote like " + remote.target() + ", which is " + remote.rights(),
                    remote.origin().isEmpty() ? "give " + peer + " such a remote" : "give " + peer + " the option --remote=" + remote.origin());
        } else if (!theirs.rights().equals(remote.rights())) {
            return finding(remote.target() + " is " + remote.rights() + " here, and " + theirs.rights() + " there",
                    "give the remote the same restrictions on all servers");
        }
        return remote.uses(Remote.Transport.TLS) ? distrust(demand, theirs) : Optional.empty();
    }

    /** Two servers on one host need different ports and paths, so a remote of the same kind will do if it stands for no other. */
    private Optional<OpenRemote> counterpart(OpenRemote remote) {
        Comparator<OpenRemote> byRights = Comparator.comparing(theirs -> !theirs.rights().equals(remote.rights()));
        return other.remotes().stream().filter(remote::isAt).min(byRights).or(() -> {
            Optional<OpenRemote> similar = spare.stream().filter(theirs -> theirs.kind().equals(remote.kind()) && theirs.origin().equals(remote.origin())
                    && theirs.rights().equals(remote.rights())).findFirst();
            similar.ifPresent(spare::remove);
            return similar;
        });
    }

    private Optional<Finding> distrust(Demand demand, OpenRemote theirs) {
        List<Authority> issuers = own.authorities().stream().filter(authority -> authority.name() == demand.issuer()).toList();
        // A client that sends an intermediate CA may depend on any trusted one.
        if (!other.authorities().containsAll(issuers.isEmpty() ? own.authorities() : issuers)) {
            return finding("its --ca-cert lacks the CA of clients on " + demand.remote(), "give all servers the same --ca-cert file");
        } else if (own.revoked() != other.revoked()) {
            return finding("its --crl does not revoke the same certificates", "give all servers the same --crl file");
        }
        boolean hasAllRights = other.administrators().isEmpty() ? !theirs.isReadOnly() && theirs.role().isEmpty()
                : other.administrators().stream().anyMatch(listed -> demand.administrator().stream().anyMatch(listed::equalsIgnoreCase));
        return demand.administrator().isEmpty() || hasAllRights ? Optional.empty()
                : finding("its --ssl-admin-certificates does not list " + String.join(" or ", demand.administrator()),
                        "list that certificate on all servers");
    }

    private Optional<Finding> finding(String reason, String advice) {
        return Optional.of(new Finding(FindingCode.SETTING_DIFFERS, peer, Health.DEGRADED, peer + " could not take this server's clients: " + reason, advice));
    }
}
