package dev.understudy.support.pair;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * Shows a failover: a pair of servers, clients that write all the time, and the end of the active server. Prints what it does, in plain words.
 * With the argument {@code peer} the servers are Open vSwitch's.
 */
public final class Demonstration {
    private static final Duration PATIENCE = Duration.ofMillis(300);
    private static final Duration LIMIT = Duration.ofSeconds(30);
    private static final int WRITERS = 4;
    private static final int IN_FLIGHT = 8;
    private static final long WHILE_MS = 2_000;

    private final Pair pair;
    private final Writers writers;

    private Demonstration(Pair pair) {
        this.pair = pair;
        writers = new Writers(pair.members().stream().map(Member::address).toList(), WRITERS, 1, IN_FLIGHT, PATIENCE, 0);
    }

    public static void main(String[] arguments) throws IOException {
        Path directory = Files.createTempDirectory(Path.of("/tmp"), "understudy-demo-");
        Product program = List.of(arguments).contains("peer") ? Product.PEER : Product.OURS;
        int lost;
        try {
            List<Member> members = new ArrayList<>();
            for (String name : List.of("first", "second")) {
                Member member = new Member(program, new LoopbackHost(directory, name), "ledger.db");
                Contents.create(member);
                members.add(member);
            }
            try (Pair pair = new ManualPair(Contents.LEDGER, members, List.of())) {
                lost = new Demonstration(pair).show();
            }
        } finally {
            Shell.run("rm", "-rf", directory.toString());
        }
        say("Both servers are ended, and their files are removed.");
        System.exit(lost == 0 ? 0 : 1);
    }

    private static void say(String text, Object... arguments) {
        System.out.printf(java.util.Locale.ROOT, text + "%n", arguments);
    }

    private int show() throws IOException {
        pair.start();
        pair.awaitReady();
        say("Two servers hold the database \"Ledger\": %s is active, %s is its backup.", described(pair.active()), described(pair.backup()));
        say("%d clients write to it all the time.", WRITERS);
        try (Writers _ = writers) {
            writers.start();
            Waiting.pause(WHILE_MS);
            kill();
            Waiting.pause(WHILE_MS);
            handOver();
            Waiting.pause(WHILE_MS);
        }
        Set<Ledger.Entry> survived = Contents.entries(pair.active());
        int lost = writers.missing(survived).size();
        say("The clients stop. Of %,d writes that were acknowledged, the database lacks %,d:", writers.acknowledged(), lost);
        say("    %,d acknowledged, %,d lost", writers.acknowledged(), lost);
        pair.awaitReady();
        say("Both servers show the same: %s.", Contents.entries(pair.backup()).equals(Contents.entries(pair.active())) ? "yes" : "NO");
        return lost;
    }

    private static String described(Member member) {
        return "the " + member.name() + " (process " + member.pid() + ", " + member.remote() + ")";
    }

    private void kill() throws IOException {
        Member killed = pair.active();
        say("After %,d acknowledged writes the active server is killed: kill -9 %d", writers.acknowledged(), killed.pid());
        long time = System.nanoTime();
        killed.kill();
        pair.takeOver();
        awaitWrite(time);
        say("The %s was promoted by a control command, and acknowledged a write %.2f s after the kill.",
                pair.active().name(), writers.nanosToNext(time, pair.activeNumber()) / 1e9);
        Waiting.pause(WHILE_MS / 2);
        pair.restartBackup();
        pair.awaitReady();
        say("The %s is started again (process %d). It is the backup now, and has caught up.", killed.name(), killed.pid());
    }

    private void handOver() throws IOException {
        say("Now the active server hands over to its backup, by a control command.");
        long time = System.nanoTime();
        pair.switchOver();
        awaitWrite(time);
        Waiting.pause(WHILE_MS / 2);
        say("The %s is active. The longest pause that a client saw was %.0f ms.", pair.active().name(), writers.longestPauseSince(time) / 1e6);
    }

    private void awaitWrite(long since) {
        Waiting.until(LIMIT, () -> writers.nanosToNext(since, pair.activeNumber()) > 0,
                () -> "no write is acknowledged; refusals " + writers.refusals() + "; " + pair);
    }
}
