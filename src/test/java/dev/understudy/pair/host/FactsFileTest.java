package dev.understudy.pair.host;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.understudy.data.schema.OvsdbException;
import dev.understudy.data.value.UuidAtom;
import dev.understudy.pair.protocol.Ancestry;
import dev.understudy.pair.protocol.PersistentFacts;
import dev.understudy.serve.role.Epoch;
import dev.understudy.serve.role.Register;
import dev.understudy.serve.role.RoleChange;
import dev.understudy.serve.role.ServerId;
import dev.understudy.store.disk.LocalDisk;
import dev.understudy.store.record.Position;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a server remembers of a database is there again after a restart. */
class FactsFileTest {
    private static final ServerId NORTH = new ServerId("north");
    private static final ServerId SOUTH = new ServerId("south \"2\"");

    @TempDir
    Path directory;

    private FactsFile open() {
        return FactsFile.open(directory.resolve("db"), new LocalDisk());
    }

    private static Position position(long index) {
        return new Position(UuidAtom.of(-1, 1), index, UuidAtom.of(2, index));
    }

    private static PersistentFacts facts() {
        Epoch epoch = new Epoch(7, NORTH);
        Register register = new Register(12, epoch, new TreeSet<>(Set.of(NORTH, SOUTH)), position(7));
        List<Ancestry.Branch> branches = Stream.of(Ancestry.Basis.values()).map(basis -> new Ancestry.Branch(epoch, basis.ordinal(), 1L << 41, basis)).toList();
        return new PersistentFacts(new Epoch(8, SOUTH), register, epoch, new TreeSet<>(Set.of(NORTH, SOUTH)), position(1L << 40), Epoch.NONE, 3, false, true,
                new TreeSet<>(Set.of("tcp:south:6641")), new Ancestry(branches, new TreeSet<>(Set.of(NORTH)), true));
    }

    @Test
    void whatWasSavedIsReadAgain() {
        FactsFile file = open();
        assertNull(file.facts());
        assertNull(file.server());
        assertTrue(Files.notExists(file.path()));
        file.setServer("north", "key");
        file.save(facts());
        RoleChange change = new RoleChange(5, "active", new Epoch(7, NORTH), "promoted by a person");
        file.save(change);
        file.save(new RoleChange(6, "active", new Epoch(7, NORTH), "said again"));
        FactsFile again = open();
        assertEquals("north", again.server());
        assertEquals("key", again.key());
        assertEquals(facts(), again.facts());
        assertEquals(List.of(change), again.history());
        again.save(PersistentFacts.NONE);
        assertEquals(PersistentFacts.NONE, open().facts());
    }

    @Test
    void theOldestChangesAreForgotten() {
        FactsFile file = open();
        for (int i = 0; i <= FactsFile.HISTORY_LIMIT; i++) {
            file.save(new RoleChange(i, i % 2 == 0 ? "active" : "backup", Epoch.NONE, ""));
        }
        assertEquals(FactsFile.HISTORY_LIMIT, open().history().size());
        assertEquals(1, open().history().getFirst().timeMs());
    }

    @Test
    void whatALaterVersionAddsIsPassedOver() throws IOException {
        Files.writeString(directory.resolve("db.understudy"), """
                {"later":[1],"facts":{"committed":{"lineage":"00000000-0000-0000-0000-000000000001","index":5,
                "later":1,"id":"00000000-0000-0000-0000-000000000002"},
                "later":{"a":null},"register":{"later":1,"version":0}},"history":[{"later":true,"role":"backup"}]}""");
        assertEquals(PersistentFacts.alone(new Position(UuidAtom.of(0, 1), 5, UuidAtom.of(0, 2))), open().facts());
        assertEquals("backup", open().history().getFirst().role());
    }

    @Test
    void whatIsNoneIsRefusedByName() throws IOException {
        for (String text : List.of("", "[]", "{\"facts\":1}", "{\"facts\":{\"seen\":1}}", "{} {}", "{\"facts\":{\"register\":{\"version\":1}}}")) {
            Files.writeString(directory.resolve("db.understudy"), text);
            OvsdbException e = assertThrows(OvsdbException.class, this::open, text);
            assertTrue(e.getMessage().contains(directory.resolve("db.understudy").toString()), e.getMessage());
        }
    }
}
