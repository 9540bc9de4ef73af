package dev.understudy.cluster.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.understudy.data.value.UuidAtom;
import dev.understudy.store.disk.DamagedFileException;
import dev.understudy.store.record.Pace;
import dev.understudy.support.pair.Ports;
import dev.understudy.support.pair.Waiting;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.ratis.util.FileUtils;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * What becomes of a member whose files are damaged or missing: what was acknowledged is still there, or it does not begin, and names the
 * file. The table is printed to {@code target/member-files.txt}.
 */
@Timeout(300)
@Tag("long")
class MemberFilesTest {
    private static final Duration LIMIT = Duration.ofSeconds(60);
    private static final UuidAtom CLUSTER = UuidAtom.of(7, 7);
    /** Long, so that the leader changes only when the test transfers the lead. */
    private static final int TIMER_MS = 10_000;
    /** Short, because each restart waits for an election. */
    private static final int RESTART_TIMER_MS = 300;

    @TempDir
    Path directory;

    private final List<String> addresses = Stream.generate(() -> "tcp:127.0.0.1:" + Ports.free()).limit(3).toList();

    /** Knows the numbers that the log has told, of which a snapshot has all up to one. */
    private static final class Numbers extends QuietListener {
        private final ConcurrentSkipListSet<Integer> told = new ConcurrentSkipListSet<>();
        private volatile long term;
        private volatile long index;

        @Override
        public boolean begin(Path file) throws IOException {
            Files.writeString(file, "0");
            return true;
        }

        @Override
        public void restored(Path file, long entryTerm, long entryIndex) throws IOException {
            told.clear();
            for (int i = 0; i <= Integer.parseInt(Files.readString(file)); i++) {
                told.add(i);
            }
        }

        @Override
        public void committed(long entryTerm, long entryIndex, byte[] entry) {
            told.add(Integer.parseInt(new String(entry, StandardCharsets.US_ASCII)));
            term = entryTerm;
            index = entryIndex;
        }

        @Override
        public void failed(String reason) {
            throw new AssertionError(reason);
        }
    }

    private static UuidAtom id(int number) {
        return UuidAtom.of(number, number);
    }

    private Member member(Path place, int number, boolean wasMember, Numbers numbers) throws IOException {
        return new Member(new MemberSettings(CLUSTER, id(number), addresses.get(number), place, place.resolve("m" + number), wasMember,
                !wasMember && number == 0, wasMember ? RESTART_TIMER_MS : TIMER_MS, null), numbers, Member.NOTHING_TOLD);
    }

    private static Member leader(Member... members) {
        Member[] leader = new Member[1];
        Waiting.until(LIMIT, () -> {
            for (Member member : members) {
                if (member.leads()) {
                    leader[0] = member;
                    return true;
                }
            }
            return false;
        }, () -> "nobody leads");
        return leader[0];
    }

    /** Proposes each number once per term, because an election may drop it. */
    private static void write(Member[] members, Numbers[] told, int from, int to) {
        for (int i = from; i <= to; i++) {
            int number = i;
            byte[] text = Integer.toString(i).getBytes(StandardCharsets.US_ASCII);
            long[] proposedIn = {-1};
            Waiting.until(LIMIT, () -> {
                Member leader = leader(members);
                long term = leader.term();
                if (term != proposedIn[0] && leader.propose(term, text) != Member.NOT_TAKEN) {
                    proposedIn[0] = term;
                }
                return Stream.of(told).allMatch(one -> one.told.contains(number));
            }, () -> "not told: " + number);
        }
    }

    /** The copy passes for the original. */
    private static void copy(Path from, Path to) throws IOException {
        try (Stream<Path> files = Files.walk(from)) {
            for (Path file : files.filter(path -> !path.endsWith(DirectoryProof.FILE)).toList()) {
                Files.copy(file, to.resolve(from.relativize(file).toString()));
            }
        }
    }

    /** A member that has just been closed may still be saving its {@link DirectoryProof}. */
    private static void remove(Path place) {
        Waiting.until(place + " is removed", () -> {
            FileUtils.deleteFully(place);
            return true;
        });
    }

    private static void compact(Member[] members, Numbers[] told) throws IOException {
        for (int i = 0; i < members.length; i++) {
            Numbers numbers = told[i];
            members[i].compact(numbers.term, numbers.index, Pace.full(), file -> Files.writeString(file, numbers.told.last().toString()));
        }
    }

    /** Makes three members with two snapshots, a closed segment and an open one; of one of them there is also what it had some time before. */
    private void prepare(Path now, Path yesterday) throws IOException {
        Numbers[] told = {new Numbers(), new Numbers(), new Numbers()};
        Member[] members = new Member[3];
        for (int i = 0; i < 3; i++) {
            members[i] = member(now, i, false, told[i]);
            if (i == 0) {
                write(new Member[] {members[0]}, new Numbers[] {told[0]}, 1, 1);
            } else {
                members[0].change(members[0].members().with(id(i).toString(), addresses.get(i), true));
            }
        }
        write(members, told, 2, 5);
        compact(members, told);
        write(members, told, 6, 8);
        members[0].transfer(id(1).toString(), LIMIT.toMillis());
        write(members, told, 9, 10);
        members[1].transfer(id(0).toString(), LIMIT.toMillis());
        write(members, told, 11, 15);
        // What is in this one is in the log no more.
        compact(members, told);
        members[0].transfer(id(1).toString(), LIMIT.toMillis());
        write(members, told, 16, 20);
        copy(now, yesterday);
        members[1].transfer(id(0).toString(), LIMIT.toMillis());
        write(members, told, 21, 30);
        for (Member member : members) {
            member.close();
        }
    }

    /** What may befall a file. */
    private enum State {
        MISSING, EMPTY, CUT, CHANGED, FROM_YESTERDAY, FROM_ANOTHER
    }

    /** Does it to a file of member 0; returns false when there is nothing to be had from yesterday or from another. */
    private static boolean damage(State state, Path now, Path yesterday, Path file) throws IOException {
        Path place = now.resolve("m0").resolve(file);
        if (Files.isDirectory(place)) {
            remove(place);
            return state == State.MISSING;
        }
        byte[] whole = Files.readAllBytes(place);
        Path other = state == State.FROM_YESTERDAY ? yesterday.resolve("m0").resolve(file) : now.resolve("m2").resolve(file);
        // What fills a file behind its contents does not count.
        int middle = new String(whole, StandardCharsets.ISO_8859_1).replaceFirst("[\\n\\x00]++\\z", "").length() / 2;
        switch (state) {
            case MISSING -> Files.delete(place);
            case EMPTY -> Files.write(place, new byte[0]);
            case CUT -> Files.write(place, Arrays.copyOf(whole, middle));
            case CHANGED -> {
                whole[middle] ^= 1;
                Files.write(place, whole);
            }
            case FROM_YESTERDAY, FROM_ANOTHER -> {
                if (!Files.exists(other)) {
                    return false;
                }
                Files.write(place, Files.readAllBytes(other));
            }
        }
        return true;
    }

    /** Starts the damaged member and one that may know less; returns what became of it. Without its mark, the member also needs the third one. */
    private String start(Path place, Path file) throws IOException {
        Numbers[] told = {new Numbers(), new Numbers()};
        boolean needsAll = file.endsWith(SyncedMark.FILE) && Files.notExists(place.resolve("m0").resolve(file));
        try (Member first = member(place, 0, true, told[0]); Member second = member(place, 2, true, told[1]);
                Member third = needsAll ? member(place, 1, true, new Numbers()) : null) {
            write(needsAll ? new Member[] {first, second, third} : new Member[] {first, second}, told, 31, 31);
            for (Numbers one : told) {
                assertEquals(IntStream.rangeClosed(0, 31).boxed().toList(), List.copyOf(one.told), file.toString());
            }
            return "begins, and nothing is lost";
        } catch (IOException e) {
            assertTrue(e.getMessage().startsWith(place.toString()) && e instanceof DamagedFileException, file + ": " + e);
            return "refuses: " + e.getMessage().substring(place.toString().length());
        }
    }

    @Test
    void anUnfinishedSnapshotIsRemovedAtOnceOrAtTheNextStart() throws IOException {
        Numbers told = new Numbers();
        List<Path> written = new ArrayList<>();
        try (Member member = member(directory, 0, false, told)) {
            write(new Member[] {member}, new Numbers[] {told}, 1, 2);
            assertThrows(IOException.class, () -> member.compact(told.term, told.index, Pace.full(), file -> {
                written.add(Files.writeString(file, "half"));
                throw new IOException("No space left on device");
            }));
            assertFalse(Files.exists(written.getFirst()));
        }
        Files.writeString(written.getFirst(), "half");
        member(directory, 0, true, new Numbers()).close();
        assertFalse(Files.exists(written.getFirst()));
    }

    @Test
    void whatWasAcknowledgedIsThereOrTheMemberDoesNotBegin() throws IOException {
        Path now = Files.createDirectory(directory.resolve("now"));
        Path yesterday = directory.resolve("yesterday");
        prepare(now, yesterday);
        List<Path> files;
        try (Stream<Path> all = Files.walk(now.resolve("m0"))) {
            files = all.map(now.resolve("m0")::relativize).filter(file -> file.getNameCount() > 1 && !file.endsWith(DirectoryProof.FILE)).sorted().toList();
        }
        List<String> table = new ArrayList<>();
        List<String> lost = new ArrayList<>();
        for (Path file : files) {
            for (State state : State.values()) {
                Path place = directory.resolve("damaged-" + files.indexOf(file) + "-" + state);
                copy(now, place);
                if (damage(state, place, yesterday, file)) {
                    String name = file.subpath(1, file.getNameCount()) + " " + state;
                    try {
                        table.add(name + ": " + start(place, file));
                    } catch (AssertionError | RuntimeException e) {
                        table.add(name + ": LOST: " + e);
                        lost.add(table.getLast());
                    }
                }
                remove(place);
            }
        }
        Files.write(Path.of("target", "member-files.txt"), table);
        assertEquals(List.of(), lost);
    }
}
