package dev.understudy.pair.peering;

import dev.understudy.base.vlog.LongWork;
import dev.understudy.data.engine.DatabaseSnapshot;
import dev.understudy.data.schema.DatabaseSchema;
import dev.understudy.data.schema.SchemaReader;
import dev.understudy.net.wire.JsonRpcMessage;
import dev.understudy.pair.protocol.Event;
import dev.understudy.pair.protocol.Message;
import dev.understudy.serve.role.Epoch;
import dev.understudy.serve.role.ServerId;
import dev.understudy.store.record.Position;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The copies of whole databases that come and go over one connection. Used on the executor of {@link Peers}. */
final class SnapshotTransfers {
    private static final Logger LOG = LoggerFactory.getLogger("failover");
    private static final Logger REPLICATION = LoggerFactory.getLogger("replication");

    private final Peers peers;
    private final PeerLink link;
    private final Map<String, OutgoingSnapshot> going = new HashMap<>();
    private final Map<String, IncomingSnapshot> coming = new HashMap<>();
    /** The databases of which a copy was asked for that has not begun. */
    private final Set<String> expected = new HashSet<>();
    private long numbers;

    SnapshotTransfers(Peers peers, PeerLink link) {
        this.peers = peers;
        this.link = link;
    }

    /** Sends a copy; one that is on its way already is given up. */
    void send(Participation from, Epoch epoch, Position position, DatabaseSnapshot snapshot) {
        String database = from.database();
        // All other servers may want a copy at once.
        LongSupplier windowBytes = () -> from.copy().log().windowBytes() / Math.max(1, peers.routes().linksInUse(database).size());
        OutgoingSnapshot copy = new OutgoingSnapshot(database, ++numbers, link::send, windowBytes, this::work);
        OutgoingSnapshot before = going.put(database, copy);
        if (before != null) {
            before.cancel();
        }
        LOG.info("{}: sending {} a copy as of record {}", database, link.hello().server(), position.index());
        copy.start(link.hello().server().name(), epoch, position, snapshot, from.copy());
    }

    /** A copy is being asked for; one that is coming in is thrown away. */
    void expect(String database) {
        expected.add(database);
        moves(database);
        IncomingSnapshot before = coming.remove(database);
        if (before != null) {
            before.cancel();
        }
    }

    /** This connection is not used for a database any more: copies on their way are given up, or thrown away. */
    void forget(String database) {
        boolean wasExpected = expected.remove(database);
        if (wasExpected || coming.containsKey(database)) {
            peers.copies().ended(database);
        }
        IncomingSnapshot in = coming.remove(database);
        if (in != null) {
            in.cancel();
        }
        OutgoingSnapshot out = going.remove(database);
        if (out != null) {
            out.cancel();
        }
    }

    void close() {
        Set<String> all = new HashSet<>(going.keySet());
        all.addAll(coming.keySet());
        all.addAll(expected);
        all.forEach(this::forget);
    }

    /** Takes a notification about copies. */
    void heard(MessageReader reader, JsonRpcMessage message) {
        String database = reader.database();
        long number = reader.number();
        switch (message.method()) {
            case PeerMethod.CONTENTS -> begin(database, number, reader);
            case PeerMethod.ROWS -> {
                IncomingSnapshot copy = coming(database, number);
                if (copy != null) {
                    copy.add(reader.value());
                }
            }
            case PeerMethod.CONTENTS_END -> {
                IncomingSnapshot copy = coming(database, number);
                if (copy != null) {
                    copy.end(reader.number());
                }
            }
            case PeerMethod.TAKEN -> {
                OutgoingSnapshot copy = going.get(database);
                if (copy != null && copy.number() == number) {
                    copy.taken(reader.number());
                }
            }
            default -> throw new IllegalArgumentException(message.method());
        }
    }

    private void work(Runnable task) {
        try {
            peers.workers().execute(task);
        } catch (RejectedExecutionException closing) {
            LOG.debug("abandoning a full copy, because the server is shutting down");
        }
    }

    private void moves(String database) {
        peers.copies().moves(database, link.hello().server());
    }

    private IncomingSnapshot coming(String database, long number) {
        IncomingSnapshot copy = coming.get(database);
        return copy != null && copy.number() == number ? copy : null;
    }

    private void begin(String database, long number, MessageReader reader) {
        Participation participation = peers.participation(link, database);
        if (participation == null || !expected.remove(database)) {
            return;
        }
        moves(database);
        Epoch epoch = reader.epoch();
        Position position = reader.position();
        ReceivedCopy contents = new ReceivedCopy(link.hello().server(), schema(database, SchemaReader.read(reader.value())), peers.home().newUuids(),
                participation.copy().newSpool());
        LongWork progress = LongWork.begin("receiving " + database + " from " + link.hello().server(), reader.number());
        IncomingSnapshot before = coming.put(database,
                new IncomingSnapshot(number, position, contents, new Intake(participation, epoch), progress, this::work));
        if (before != null) {
            before.cancel();
        }
    }

    /**
     * The schema of what is served, if it is that of the copy: then clients stay, and see only what differs. Otherwise the log says so, in words that scripts
     * look for.
     */
    private DatabaseSchema schema(String database, DatabaseSchema ofCopy) {
        LocalServer.Kept kept = peers.home().find(database);
        if (kept == null || kept.schema().equals(ofCopy)) {
            return kept == null ? ofCopy : kept.schema();
        }
        REPLICATION.info("{}: Schema version mismatch, checking if {} can still be replicated or not.", database, database);
        REPLICATION.info("{} can be replicated. It takes the schema of the source, version {}", database, ofCopy.version());
        return ofCopy;
    }

    /** What becomes of a copy that comes in. Workers call it. */
    private final class Intake implements IncomingSnapshot.Owner {
        private final Participation participation;
        private final Epoch epoch;
        private final ServerId source = link.hello().server();

        Intake(Participation participation, Epoch epoch) {
            this.participation = participation;
            this.epoch = epoch;
        }

        @Override
        public void taken(IncomingSnapshot copy, long parts) {
            link.execute(() -> {
                if (coming.get(participation.database()) == copy) {
                    moves(participation.database());
                    link.send(PeerMethod.TAKEN, out -> out.value(participation.database()).value(copy.number()).value(parts));
                }
            });
        }

        @Override
        public void complete(IncomingSnapshot copy, ReceivedCopy contents) {
            finish(copy, () -> participation.tell(new Event.Received(source, new Message.Contents(epoch, copy.position(), contents))));
        }

        @Override
        public void unusable(IncomingSnapshot copy, String why) {
            finish(copy, () -> participation.quarantine(source, ReceivedCopy.unusable(source, why)));
        }

        private void finish(IncomingSnapshot copy, Runnable report) {
            link.execute(() -> {
                if (coming.remove(participation.database(), copy)) {
                    peers.copies().ended(participation.database());
                    report.run();
                }
            });
        }
    }
}
