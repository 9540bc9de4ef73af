package dev.understudy.net.group;

import dev.understudy.net.rpc.Call;
import dev.understudy.net.rpc.SharedConnection;
import dev.understudy.net.rpc.SharedNetwork;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Answers the calls of processes that know the secret, and sends this member's heartbeats to the members among them. Thread-safe; nothing blocks. */
final class GreetingResponder implements SharedNetwork.Owner {
    private final GroupSettings settings;
    private final Roster roster;
    private final GroupLog log;
    private final Supplier<String> profile;
    private final Consumer<String> onGreeting;

    /** Guarded by this object, as is {@link #heartbeat}. */
    private final Set<SharedConnection> listeners = new HashSet<>();
    /** Null before the first. */
    private byte[] heartbeat;

    /** @param onGreeting gets the name of a member that has connected */
    GreetingResponder(GroupSettings settings, Roster roster, GroupLog log, Supplier<String> profile, Consumer<String> onGreeting) {
        this.settings = settings;
        this.roster = roster;
        this.log = log;
        this.profile = profile;
        this.onGreeting = onGreeting;
    }

    /** A request for heartbeats is answered with this member's name, so that the caller can leave an address that leads to the wrong member. */
    @Override
    public byte[] answer(SharedConnection from, Call call, byte[] request) throws IOException {
        Greeting greeting = GroupCodec.greeting(request);
        boolean isRecipient = greeting.recipient().equals(settings.name());
        if (call == Call.PROFILE && !isRecipient) {
            throw new IOException(wrongMember(settings.name()));
        } else if (call == Call.PROFILE) {
            requireListed(greeting);
            return profile.get().getBytes(StandardCharsets.UTF_8);
        } else if (isRecipient) {
            requireListed(greeting);
            subscribe(from, greeting);
        }
        return settings.name().getBytes(StandardCharsets.UTF_8);
    }

    static String wrongMember(String found) {
        return "member " + found + " answers at that address; check --group";
    }

    private void requireListed(Greeting greeting) throws IOException {
        if (roster.member(greeting.name()) == null) {
            throw refusal(greeting, greeting.name() + " is not in the --group of " + settings.name() + "; give all members the same --group");
        }
        compareLists(greeting);
    }

    private void subscribe(SharedConnection from, Greeting greeting) throws IOException {
        if (roster.isPresentAsAnotherRun(greeting.name(), greeting.run())) {
            throw refusal(greeting, "another process is already running as member " + greeting.name()
                    + "; if this persists, give each member its own --server-name");
        }
        log.settle("refused " + greeting.name());
        // The caller need not send anything more. If it has gone, writing the heartbeats fails.
        from.allowSilence();
        synchronized (this) {
            listeners.add(from);
            if (heartbeat != null) {
                from.announce(heartbeat);
            }
        }
        onGreeting.accept(greeting.name());
    }

    private IOException refusal(Greeting greeting, String reason) {
        log.about("refused " + greeting.name(), "refused group member " + greeting.name() + ": " + reason);
        return new IOException(reason);
    }

    private void compareLists(Greeting greeting) {
        List<String> lacking = settings.list().stream().filter(member -> !greeting.members().contains(member)).toList();
        List<String> extra = greeting.members().stream().filter(member -> !settings.list().contains(member)).toList();
        if (lacking.isEmpty() && extra.isEmpty()) {
            log.settle("list of " + greeting.name());
            return;
        }
        log.about("list of " + greeting.name(), "member " + greeting.name() + " has a different --group:"
                + (lacking.isEmpty() ? "" : " it lacks " + String.join(",", lacking))
                + (lacking.isEmpty() || extra.isEmpty() ? "" : " and")
                + (extra.isEmpty() ? "" : " it has " + String.join(",", extra)) + "; give all members the same --group");
    }

    /** Sends a heartbeat now, and with each {@link #repeat}. */
    synchronized void send(Heartbeat next) {
        heartbeat = GroupCodec.encode(next);
        repeat();
    }

    synchronized void repeat() {
        listeners.removeIf(listener -> !listener.isOpen());
        if (heartbeat != null) {
            listeners.forEach(listener -> listener.announce(heartbeat));
        }
    }

    /** Completes when the last heartbeat has been written to each member, or its connection has ended. */
    synchronized CompletableFuture<Void> sent() {
        return CompletableFuture.allOf(listeners.stream().map(SharedConnection::sent).toArray(CompletableFuture[]::new));
    }
}
