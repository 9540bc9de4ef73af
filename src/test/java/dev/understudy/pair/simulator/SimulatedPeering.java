package dev.understudy.pair.simulator;

import dev.understudy.net.wire.CloseReason;
import dev.understudy.pair.peering.PairAdministration;
import dev.understudy.pair.peering.Participation;
import dev.understudy.pair.peering.PartnerKeys;
import dev.understudy.pair.peering.PeersAdministration;
import dev.understudy.pair.protocol.Effect;
import dev.understudy.pair.protocol.Event;
import dev.understudy.pair.protocol.Message;
import dev.understudy.pair.protocol.Participant;
import dev.understudy.pair.protocol.Settings;
import dev.understudy.serve.role.PeerStatus;
import dev.understudy.serve.role.ServerId;
import dev.understudy.store.record.Position;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Runs one life of a server's participant inside a real {@link Participation}, dials for it, and checks what the peering promises. */
final class SimulatedPeering {
    private static final String DATABASE = SimulatedProcess.DATABASE;
    private static final int SAVE_LIMIT_MS = 100;
    private static final int RECONNECT_EVERY_MS = 100;

    private final Story story;
    private final SimulatedServer server;
    private final PartnerKeys keys;
    private final SimulatedProcess process;
    private final Participation participation;
    private final PeersAdministration administration;
    private final Map<ServerId, SimulatedSockets.End> dialled = new TreeMap<>();
    /** The servers that the participant believes to be connected. */
    private final Set<ServerId> connected = new HashSet<>();
    /** The server that the group, or a replica's operator, has named last; or null. */
    private ServerId named;
    private int replacements;
    /** Whether an operator's replacement was withdrawn, and the logs have not been compared since. */
    private boolean isWithdrawn;

    SimulatedPeering(Story story, SimulatedServer server, Settings settings) {
        this.story = story;
        this.server = server;
        this.keys = new PartnerKeys(_ -> saveKeysSoon(), this::announce);
        keys.load(server.disk().partners);
        this.process = new SimulatedProcess(story, server, server.id() + " in life " + server.incarnation(),
                new SimulatedHome(server, story.hasSecret(), keys, this::participation));
        this.participation = new Participation(DATABASE, settings, process.peers(),
                new Participation.Means(process, process.newThread(SAVE_LIMIT_MS), story::dateMs, (_, _) -> announce(), this::observe));
        this.administration = new PeersAdministration(process.peers(), () -> List.of(DATABASE), Participation::promote, status -> status);
    }

    /** @param begun is told of the participant before its first step */
    void begin(Consumer<Participant> begun) {
        int life = server.incarnation();
        SimulatedCopy copy = new SimulatedCopy(server, effect -> {
            if (life == server.incarnation()) {
                carryOut(effect);
            }
        });
        process.every(RECONNECT_EVERY_MS, this::dial);
        participation.begin(copy, server.disk().facts, participant -> {
            begun.accept(participant);
            return copy;
        });
    }

    SimulatedProcess process() {
        return process;
    }

    private Participation participation() {
        return participation;
    }

    private void announce() {
        process.peers().announce();
    }

    private void saveKeysSoon() {
        process.schedule(story.random().nextInt(SAVE_LIMIT_MS), this::saveKeys);
    }

    private void saveKeys() {
        server.disk().partners = keys.of(server.disk().facts.members());
    }

    private void dial() {
        for (SimulatedServer other : story.servers()) {
            SimulatedSockets.End end = dialled.get(other.id());
            boolean isOpen = end != null && !end.isClosed();
            boolean isWanted = other != server && (named != null ? other.id().equals(named) : story.isManual() && server.seeks(other.id()));
            if (isWanted && !isOpen) {
                dialled.put(other.id(), story.sockets().dial(process, other, _ -> { }));
            } else if (isOpen && !isWanted) {
                end.close(CloseReason.local("another source"));
            }
        }
    }

    /** Passes an event on in the way in which the real server does. */
    void tell(Event event) {
        switch (event) {
            case Event.Lead(ServerId source) -> named = source.equals(server.id()) ? named : source;
            case Event.Written(Position last) -> participation.written(last);
            case Event.Durable _ -> participation.durable(server.log().at(server.log().synced())); // Real syncs end in order.
            case Event.Installed(Position at) -> participation.installed(at);
            case Event.Promote(boolean force, String reason) -> administration.promote(DATABASE, force, reason);
            case Event.Demote _ -> administration.demote(DATABASE);
            case Event.SwitchOver(ServerId target) -> administration.switchOver(DATABASE, target.name());
            case Event.Forget(ServerId partner) -> administration.forget(DATABASE, partner.name());
            case Event.Rejoin _ -> replace();
            case Event.Stop _ -> participation.stop();
            default -> participation.tell(event);
        }
    }

    private void replace() {
        int number = ++replacements;
        isWithdrawn = false;
        administration.rejoin(DATABASE, PairAdministration.Rejoin.REPLACE).whenComplete((outcome, failure) -> {
            story.trace(() -> server.id() + " answers a replacement: " + outcome);
            if (failure != null) {
                story.fail(server.id() + " cannot replace its copy: " + failure);
            } else if (number == replacements && outcome.text().contains("withdrawn")) {
                isWithdrawn = true;
            }
        });
    }

    private void carryOut(Effect effect) {
        if (effect instanceof Effect.Install && isWithdrawn) {
            story.fail(server.id() + " replaces its copy for a command that has ended");
        }
        int life = server.incarnation();
        server.perform(effect);
        if (effect instanceof Effect.SaveFacts && life == server.incarnation()) {
            saveKeys();
        }
    }

    private void observe(Event event) {
        if (server.isUp() && server.process() == process) {
            check(event);
            server.note(event);
        }
    }

    private void check(Event event) {
        boolean isInOrder = switch (event) {
            case Event.Connected(ServerId peer) -> connected.add(peer);
            case Event.Disconnected(ServerId peer) -> connected.remove(peer);
            case Event.Received(ServerId from, Message _) -> connected.contains(from);
            default -> true;
        };
        if (!isInOrder) {
            story.fail(server.id() + " is told out of order: " + event);
        } else if (event instanceof Event.Failed(String reason) && !reason.equals(SimulatedServer.DISK_FULL)) {
            story.fail(server.id() + " fails: " + reason);
        }
        isWithdrawn &= !(event instanceof Event.Received(ServerId _, Message.Common _));
    }

    /** The name of the connection that is used to another server; null if there is none. */
    String connectionTo(ServerId other) {
        return peers().filter(peer -> peer.id().equals(other)).map(PeerStatus::address).filter(Objects::nonNull).findAny().orElse(null);
    }

    private Stream<PeerStatus> peers() {
        return administration.status().stream().flatMap(status -> status.peers().stream());
    }

    /** At rest two connected servers use the same connection, and know each other's role. */
    void rests() {
        peers().filter(peer -> peer.address() != null).forEach(peer -> {
            SimulatedServer other = story.server(peer.id());
            if (!peer.address().equals(other.peering().connectionTo(server.id()))) {
                throw new AssertionError("at rest " + server.id() + " uses " + peer.address() + ", but " + peer.id() + " does not");
            } else if (!peer.role().equals(other.participant().role().toString()) || peer.trouble() != null) {
                throw new AssertionError("at rest " + server.id() + " has outdated news of a " + other.participant().role() + ": " + peer);
            }
        });
    }
}
