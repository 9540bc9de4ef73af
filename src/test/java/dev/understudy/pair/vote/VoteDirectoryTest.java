package dev.understudy.pair.vote;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import dev.understudy.net.group.MemberAddress;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Voters of the same name in different groups never share a directory. */
class VoteDirectoryTest {
    @TempDir
    Path directory;

    private List<MemberAddress> others = List.of();

    private Path join(int port, String... databases) throws IOException {
        Path votes = new VoteDirectory(new MemberAddress("a", "localhost", port), others, Stream.of(databases).map(directory::resolve).toList(), directory)
                .claim();
        Files.writeString(votes.resolve(VoteDirectory.MEMBER_FILE), "");
        return votes;
    }

    @Test
    void theDirectoryOfAnEarlierReleaseStaysInUse() throws IOException {
        assertEquals(Files.createDirectory(directory.resolve("a.vote")), join(7800, "nb.db"));
    }

    @Test
    void aWitnessKeepsItsDirectoryWhenOnlyItsOwnPortChanges() throws IOException {
        others = List.of(new MemberAddress("b", "nb2", 7800));
        assertEquals(join(7800), join(7900));
    }

    @Test
    void aSecondWitnessGetsItsOwn() throws IOException {
        assertEquals(directory.resolve("a.vote"), join(7800));
        assertEquals(directory.resolve("a@7802.vote"), join(7802));
        Trio.wipe(directory.resolve("a.vote"));
        assertEquals(directory.resolve("a@7802.vote"), join(7802));
    }

    @Test
    void aServerKeepsItsDirectoryWhenItsPortOrItsFileNameChanges() throws IOException {
        List<Path> first = List.of(join(7800, "nb.db"), join(7802, "sb.db"));
        assertNotEquals(first.getFirst(), first.getLast());
        assertEquals(first.reversed(), List.of(join(7902, "sb.db"), join(7900, "nb.db")));
        assertEquals(first, List.of(join(7900, "north.db"), join(7902, "south.db")));
    }
}
