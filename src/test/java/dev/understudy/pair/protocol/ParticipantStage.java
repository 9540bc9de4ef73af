package dev.understudy.pair.protocol;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.understudy.data.value.UuidAtom;
import dev.understudy.serve.role.ClientService;
import dev.understudy.serve.role.CommitPolicy;
import dev.understudy.serve.role.Epoch;
import dev.understudy.serve.role.Register;
import dev.understudy.serve.role.ServerId;
import dev.understudy.store.record.LogEntry;
import dev.understudy.store.record.Position;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import java.util.stream.Stream;

/** A participant, its log, and somebody who carries out what it says. */
abstract class ParticipantStage {
    static final ServerId A = new ServerId("a");
    static final ServerId B = new ServerId("b");
    static final ServerId C = new ServerId("c");
    static final UuidAtom LINEAGE = UuidAtom.of(0, 1);

    record Record(Position position) implements LogEntry {
        @Override
        public int size() {
            return 100;
        }
    }

    /** A log whose record n of the branch x has the id (x, n). */
    static final class Log implements RecordLog {
        private final List<Position> positions = new ArrayList<>(List.of(position(0, 0)));

        @Override
        public Position first() {
            return positions.getFirst();
        }

        @Override
        public Position last() {
            return positions.getLast();
        }

        @Override
        public Position at(long index) {
            return positions.get((int) (index - first().index()));
        }

        @Override
        public List<Record> read(long after, long upTo) {
            return positions.subList((int) (after - first().index()) + 1, (int) (upTo - first().index()) + 1).stream().map(Record::new).toList();
        }

        void add(int branch, int count) {
            for (int i = 0; i < count; i++) {
                positions.add(position(branch, last().index() + 1));
            }
        }

        void cut(long end) {
            positions.subList((int) (end - first().index()) + 1, positions.size()).clear();
        }

        /** Begins anew at a position, as after a conversion to another schema. */
        void begin(Position at) {
            positions.clear();
            positions.add(at);
        }
    }

    final Log log = new Log();
    Participant server;
    long nowMs;
    PersistentFacts facts = PersistentFacts.NONE;
    ClientService service;
    Timeouts timing = Timeouts.DEFAULT;
    InitialRole beginning = InitialRole.EXTERNAL;

    static Position position(int branch, long index) {
        return new Position(LINEAGE, index, UuidAtom.of(branch, index));
    }

    static Register register(long version, long epoch, ServerId active, ServerId... inSync) {
        return new Register(version, new Epoch(epoch, active), new TreeSet<>(List.of(inSync)), null);
    }

    Participant start(CommitPolicy policy) {
        server = new Participant(new Settings(A, policy, timing, false, beginning), log, facts, nowMs, 0);
        return server;
    }

    /** Takes an event and carries out what concerns the log; returns everything that is to be done. */
    List<Effect> take(Event event) {
        List<Effect> effects = server.step(event, nowMs);
        for (Effect effect : effects) {
            switch (effect) {
                case Effect.SaveFacts(PersistentFacts saved) -> facts = saved;
                case Effect.Serve(ClientService next) -> service = next;
                case Effect.AppendFork fork -> log.add(9, 1);
                case Effect.Append(List<? extends LogEntry> entries) -> entries.forEach(entry -> log.positions.add(entry.position()));
                default -> { }
            }
        }
        return effects;
    }

    static <T extends Effect> T only(Class<T> type, List<Effect> effects) {
        List<T> found = effects.stream().filter(type::isInstance).map(type::cast).toList();
        assertEquals(1, found.size(), () -> type.getSimpleName() + " in " + effects);
        return found.getFirst();
    }

    static <T extends Effect> boolean has(Class<T> type, List<Effect> effects) {
        return effects.stream().anyMatch(type::isInstance);
    }

    static <T extends Message> T said(Class<T> type, List<Effect> effects) {
        List<T> found = effects.stream().filter(effect -> effect instanceof Effect.Send send && type.isInstance(send.message()))
                .map(effect -> type.cast(((Effect.Send) effect).message())).toList();
        assertEquals(1, found.size(), () -> type.getSimpleName() + " in " + effects);
        return found.getFirst();
    }

    /** The number of the question to a peer. */
    static long questionTo(ServerId peer, List<Effect> effects) {
        List<Long> numbers = effects.stream().flatMap(effect -> effect instanceof Effect.Send(ServerId to, Message.Follow follow) && to.equals(peer)
                ? Stream.of(follow.question()) : Stream.empty()).distinct().toList();
        assertEquals(1, numbers.size(), effects::toString);
        return numbers.getFirst();
    }

    /** Makes the server active in epoch 2, alone in sync, with its fork on disk. */
    void lead(CommitPolicy policy) {
        start(policy);
        take(new Event.Promote(false, "test"));
        Register next = only(Effect.Propose.class, take(new Event.Answered(register(1, 1, A, A), nowMs))).next();
        take(new Event.Answered(next, nowMs));
        take(new Event.Durable(log.last()));
    }

    /** Has another server follow up to the end of the log and be counted as in sync. */
    void join(ServerId peer) {
        take(new Event.Connected(peer));
        hear(peer, new Message.Start(server.epoch(), false, log.last()));
        hear(peer, new Message.Held(server.epoch(), log.last()));
        Register next = only(Effect.Propose.class, take(new Event.Tick())).next();
        take(new Event.Answered(next, nowMs));
    }

    List<Effect> hear(ServerId from, Message message) {
        return take(new Event.Received(from, message));
    }

    List<Effect> write() {
        log.add(1, 1);
        return take(new Event.Written(log.last()));
    }
}
