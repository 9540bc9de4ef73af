package dev.understudy.cluster.host;

import dev.understudy.cluster.raft.Member;
import dev.understudy.cluster.raft.MemberStatus;
import dev.understudy.data.json.JsonWriter;
import dev.understudy.serve.transact.Copies;
import dev.understudy.serve.transact.ServedDatabase;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** The other members of a cluster, for the comparison of contents. */
record MemberCopies(Supplier<ClusterHost> hosts) implements Copies {
    @Override
    public Map<String, Channel> others() {
        ClusterHost host = hosts.get();
        Member member = host == null ? null : host.supervisor().member();
        MemberStatus status = member == null ? null : host.status();
        return status == null ? Map.of() : status.members().stream().filter(peer -> !peer.id().equals(host.self().id())).collect(Collectors.toMap(
                peer -> Member.shortName(peer.id()) + " at " + peer.address(), peer -> question -> member.query(peer.id(),
                        new JsonWriter().beginObject().name(ClusterMessage.VERIFY.word()).raw(question).endObject().toByteArray())));
    }

    @Override
    public CompletableFuture<Void> catchUp(ServedDatabase database, long reserveMs) {
        ClusterHost host = hosts.get();
        return host == null ? CompletableFuture.failedFuture(new IOException("the database was removed")) : host.leaderPosition().reach(reserveMs);
    }

    @Override
    public void discard(String reason) {
        // The verdict on a copy that has been withdrawn must not hit its replacement.
        Optional.ofNullable(hosts.get()).filter(host -> host.served().model().isAvailable()).ifPresent(host -> host.membership().repair().outvoted(reason));
    }
}
