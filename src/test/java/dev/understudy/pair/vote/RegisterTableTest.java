package dev.understudy.pair.vote;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.understudy.data.value.UuidAtom;
import dev.understudy.serve.role.Epoch;
import dev.understudy.serve.role.Register;
import dev.understudy.serve.role.ServerId;
import dev.understudy.store.record.Position;
import dev.understudy.support.Seed;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** Commands, what they lead to, and their form as bytes. */
class RegisterTableTest {
    private static Register register(long version, long epoch, String active, String... more) {
        TreeSet<ServerId> inSync = new TreeSet<>();
        inSync.add(new ServerId(active));
        Arrays.stream(more).map(ServerId::new).forEach(inSync::add);
        Position held = epoch % 2 == 0 ? null : new Position(UuidAtom.of(1, epoch), version, UuidAtom.of(-1, version));
        return new Register(version, new Epoch(epoch, new ServerId(active)), inSync, held);
    }

    private static Register propose(RegisterTable table, String database, Register next) throws IOException {
        RegisterCommand command = RegisterCodec.command(RegisterCodec.encode(new RegisterCommand.Propose(database, next)));
        Map<String, Register> answer = RegisterCodec.registers(RegisterCodec.encode(table.apply(command)));
        return answer.get(database);
    }

    @Test
    void onlyTheNextVersionIsTaken() throws IOException {
        RegisterTable table = new RegisterTable();
        Register one = register(1, 1, "a");
        assertEquals(Register.NONE, propose(table, "nb", register(2, 1, "a")));
        assertEquals(one, propose(table, "nb", one));
        assertEquals(one, propose(table, "nb", register(1, 1, "b")));
        assertEquals(one, propose(table, "nb", register(3, 1, "a")));
        assertEquals(register(2, 1, "a", "b"), propose(table, "nb", register(2, 1, "a", "b")));
        assertEquals(Register.NONE, table.apply(new RegisterCommand.Ask(List.of("sb"))).get("sb"));
    }

    @Test
    void aReignIsNeverGoneBackFrom() throws IOException {
        RegisterTable table = new RegisterTable();
        Register one = propose(table, "nb", register(1, 5, "b"));
        assertEquals(one, propose(table, "nb", register(2, 4, "a")));
        assertEquals(one, propose(table, "nb", register(2, 5, "a")));
        assertEquals(register(2, 6, "a"), propose(table, "nb", register(2, 6, "a")));
    }

    @Test
    void aSnapshotHoldsEverything() throws IOException {
        RegisterTable table = new RegisterTable();
        propose(table, "nb", register(1, 1, "a", "b", "ü"));
        propose(table, "OVN_Southbound", register(1, 3, "b"));
        RegisterTable other = new RegisterTable();
        other.restore(table.snapshot());
        assertEquals(table.all(), other.all());
    }

    @Test
    void damagedBytesAreRefused() throws IOException {
        byte[] whole = RegisterCodec.encode(new RegisterCommand.Propose("nb", register(1, 1, "a", "b")));
        for (int length = 0; length < whole.length; length++) {
            byte[] torn = Arrays.copyOf(whole, length);
            assertThrows(IOException.class, () -> RegisterCodec.command(torn), "the first " + length + " bytes");
        }
        assertThrows(IOException.class, () -> RegisterCodec.command(Arrays.copyOf(whole, whole.length + 1)));
        byte[] later = whole.clone();
        later[0] = 2;
        assertEquals("unsupported version 2 of the failover register format",
                assertThrows(IOException.class, () -> RegisterCodec.command(later)).getMessage());
        long seed = Seed.of(RegisterTableTest.class);
        Random random = new Random(seed);
        int refused = 0;
        for (int i = 0; i < 10_000; i++) {
            byte[] changed = whole.clone();
            changed[random.nextInt(changed.length)] ^= (byte) (1 << random.nextInt(8));
            try {
                RegisterCodec.command(changed);
            } catch (IOException e) {
                refused++;
            }
        }
        assertEquals(true, refused > 0 && refused < 10_000, "seed " + seed + ": " + refused);
    }
}
