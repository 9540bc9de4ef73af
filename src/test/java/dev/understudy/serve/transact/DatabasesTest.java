package dev.understudy.serve.transact;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.understudy.base.memory.MemoryBudget;
import dev.understudy.data.monitor.History;
import dev.understudy.data.schema.DatabaseSchema;
import dev.understudy.data.value.UuidAtom;
import java.util.OptionalLong;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;

class DatabasesTest {
    private long index = 7;
    private boolean isConnected = true;

    /** A follower under constant writes: its log always has entries that it does not show yet. */
    private final class BusyFollower implements ServiceModel {
        @Override
        public Execution execution() {
            return null;
        }

        @Override
        public String word() {
            return "clustered";
        }

        @Override
        public boolean isLeader() {
            return false;
        }

        @Override
        public DatabaseSchema schema() {
            return ServedDatabase.placeFor("D");
        }

        @Override
        public boolean isConnected() {
            return isConnected;
        }

        @Override
        public OptionalLong index() {
            return OptionalLong.of(index);
        }

        @Override
        public long lagEntries() {
            return 0;
        }

        @Override
        public boolean isCatchingUp() {
            return true;
        }
    }

    @Test
    void aNewClientWaitsForTheNextIndexOnlyWhileOneCanCome() {
        ServedDatabase served = new ServedDatabase(ServedDatabase.placeFor("D"), new History(UuidAtom.ZERO), new MemoryBudget(1L << 30));
        served.serve(new BusyFollower());
        Databases databases = new Databases();
        databases.add(served);

        BooleanSupplier isDue = databases.whileIndexIsDue();
        assertTrue(isDue.getAsBoolean());
        index++;
        assertFalse(isDue.getAsBoolean());

        isConnected = false;
        assertFalse(databases.whileIndexIsDue().getAsBoolean());
    }
}
