package dev.understudy.support.pair;

import dev.understudy.support.Json;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Two of our servers and a witness, who decide among themselves who is active. */
public final class VotingPair extends Pair {
    private static final String SECRET = "what nobody else knows, and is long enough\n";
    /** A busy machine causes an occasional failover. A pair that has more than this many fails the test. */
    private static final int UNPLANNED_LIMIT_FAILOVERS = 1;

    private final Witness witness;
    private final List<String> options;
    private final String group;
    private int unplannedFailovers;

    /** @param options for both servers, beside those that say who belongs together */
    public VotingPair(Database database, List<Member> members, Host third, List<String> options) {
        super(database, members);
        witness = new Witness(third);
        this.options = List.copyOf(options);
        group = Stream.concat(members.stream().map(Member::host), Stream.of(third))
                .map(host -> host.name() + "=" + host.forMembers() + ":" + host.groupPort()).collect(Collectors.joining(","));
    }

    public Witness witness() {
        return witness;
    }

    private List<String> ofGroup(Host host) throws IOException {
        Path secret = host.runDirectory().resolve("secret");
        if (!Files.exists(secret)) {
            Files.writeString(secret, SECRET);
            Files.setPosixFilePermissions(secret, java.nio.file.attribute.PosixFilePermissions.fromString("rw-------"));
        }
        return List.of("--server-name=" + host.name(), "--group=" + group, "--group-secret=" + secret);
    }

    private List<String> ofServer(Member member) throws IOException {
        List<String> all = new ArrayList<>(options);
        all.addAll(ofGroup(member.host()));
        all.addAll(List.of("--failover=vote", "--sync-from=group"));
        return all;
    }

    @Override
    public void start() throws IOException {
        Stream<String> certificates = options.stream().filter(option -> option.matches("--(private-key|certificate|ca-cert)=.*"));
        witness.start(Stream.concat(ofGroup(witness.host()).stream(), certificates).toList());
        for (Member member : members()) {
            member.start(ofServer(member));
        }
        findActive();
        Waiting.until(LIMIT, this::haveAllJoined, () -> "a voter has not joined: " + this);
    }

    /** Two voters are enough for the first active server, but not for a failover. */
    private boolean haveAllJoined() throws IOException {
        StringBuilder statuses = new StringBuilder(witness.status());
        for (Member member : members()) {
            statuses.append(member.control("understudy/status"));
        }
        return !statuses.toString().contains("not joined");
    }

    /** Like {@link #awaitReady}, but both servers must also see the other two members. A server can be in sync seconds before that. */
    public void awaitSettled() throws IOException {
        for (Member member : members()) {
            Waiting.until(LIMIT, () -> {
                List<String> presences = Json.parse(member.control("understudy/status", "--json", database().name())).at("/databases/0/servers")
                        .findValuesAsText("presence");
                return Collections.frequency(presences, "present") >= 2;
            }, () -> member.name() + " does not see all members: " + this);
        }
        awaitReady();
    }

    @Override
    boolean refreshRoles() throws IOException {
        if (isActive(active())) {
            return true;
        }
        if (!backup().isRunning() || !isActive(backup())) {
            return false;
        }
        if (++unplannedFailovers > UNPLANNED_LIMIT_FAILOVERS) {
            throw new Trouble("too many unplanned failovers: " + this);
        }
        System.err.println("unplanned failover: " + this);
        swap();
        return true;
    }

    /** Retries, because on a busy machine the active server may lose its lease and refuse the write, or lose its role and close the connection. */
    @Override
    public void commit(Write write) {
        Waiting.until(LIMIT, () -> {
            if (!refreshRoles()) {
                return false;
            }
            write.sendTo(active());
            return true;
        }, () -> "no server commits a write: " + this);
    }

    /** They do that themselves: whoever writes finds out when. */
    @Override
    public void takeOver() {
        swap();
    }

    /** On a busy machine they may have changed roles by themselves since the last fault, and the backup may be out of sync for a moment. */
    @Override
    public void switchOver() throws IOException {
        Waiting.until(LIMIT, () -> {
            findActive();
            active().control("understudy/switchover", database().name());
            return true;
        }, () -> "every switchover is refused: " + this);
        swap();
    }

    @Override
    public void restartBackup() {
        backup().start();
    }

    /** It finds out by itself that there is another active server. */
    @Override
    public void reconcileBackup() {
        if (!backup().isRunning()) {
            throw new Trouble("the server that was cut off has ended: " + backup());
        }
    }

    @Override
    public void restartBoth() {
        members().forEach(Member::start);
        findActive();
    }

    @Override
    public String toString() {
        return super.toString() + "\n" + witness;
    }

    @Override
    public void close() {
        super.close();
        witness.close();
    }
}
