package dev.understudy.fuzz;

import dev.understudy.cli.instance.InstanceFileTarget;
import dev.understudy.cluster.file.ClusteredFileTarget;
import dev.understudy.cluster.host.ClusterMessageTarget;
import dev.understudy.cluster.raft.EnvelopeTarget;
import dev.understudy.cluster.raft.LogEntryTarget;
import dev.understudy.data.monitor.RequestsTarget;
import dev.understudy.net.group.GroupMessageTarget;
import dev.understudy.net.wire.JsonRpcTarget;
import dev.understudy.pair.peering.PeerMessageTarget;
import dev.understudy.serve.forward.ForwardedBatchTarget;
import dev.understudy.serve.verify.DigestMessageTarget;
import dev.understudy.server.http.HttpTarget;
import dev.understudy.store.archive.ArchiveTarget;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Locale;

/** The parsers that {@code make explore HARNESS=fuzzer} tests. */
enum Parser {
    JSON_RPC(2, _ -> new JsonRpcTarget()),
    REQUESTS(6, _ -> new RequestsTarget()),
    PEER_MESSAGE(2, _ -> new PeerMessageTarget()),
    FORWARDED_BATCH(1, _ -> new ForwardedBatchTarget()),
    DIGEST_MESSAGE(1, _ -> new DigestMessageTarget()),
    ENVELOPE(1, _ -> new EnvelopeTarget()),
    LOG_ENTRY(1, _ -> new LogEntryTarget()),
    CLUSTER_MESSAGE(1, _ -> new ClusterMessageTarget()),
    GROUP_MESSAGE(1, _ -> new GroupMessageTarget()),
    STANDALONE_FILE(5, StandaloneFileTarget::new),
    CLUSTERED_FILE(5, ClusteredFileTarget::new),
    ARCHIVE(5, ArchiveTarget::new),
    CONFIG_FILE(2, _ -> new ConfigFileTarget()),
    INSTANCE_FILE(1, InstanceFileTarget::new),
    REMOTE(1, _ -> new RemoteTarget()),
    HTTP(5, HttpTarget::new);

    /** Its share of the time, relative to the others. */
    final int weight;
    private final Factory factory;

    private interface Factory {
        FuzzTarget create(Path directory) throws IOException;
    }

    Parser(int weight, Factory factory) {
        this.weight = weight;
        this.factory = factory;
    }

    static Parser of(String word) {
        return valueOf(word.toUpperCase(Locale.ROOT).replace('-', '_'));
    }

    String word() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /** @param directory an empty one, for the target's files */
    FuzzTarget target(Path directory) throws IOException {
        return factory.create(directory);
    }
}
