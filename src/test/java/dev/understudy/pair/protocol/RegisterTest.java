package dev.understudy.pair.protocol;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.understudy.serve.role.Epoch;
import dev.understudy.serve.role.Register;
import dev.understudy.serve.role.ServerId;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** The values of the register, and which of two is the later. */
class RegisterTest {
    private static final ServerId A = new ServerId("a");
    private static final ServerId B = new ServerId("b");

    private static Register register(long version, Epoch epoch) {
        return new Register(version, epoch, new TreeSet<>(List.of(A, B)), null);
    }

    /** Two servers that each keep a register of their own may have counted to the same version in different epochs. */
    @Test
    void aValueOfALaterReignIsLaterHoweverOftenTheOtherHasChanged() {
        Register old = register(9, new Epoch(1, A));
        Register promoted = register(5, new Epoch(2, B));
        assertTrue(promoted.isAfter(old));
        assertFalse(old.isAfter(promoted));
    }

    @Test
    void inOneReignTheVersionCounts() {
        Register first = register(5, new Epoch(2, B));
        Register second = first.without(Set.of(A));
        assertTrue(second.isAfter(first));
        assertFalse(first.isAfter(second));
        assertFalse(first.isAfter(first));
        assertEquals(6, second.version());
    }
}
