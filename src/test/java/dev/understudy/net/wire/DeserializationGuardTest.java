package dev.understudy.net.wire;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InvalidClassException;
import java.io.ObjectInputStream;
import java.io.ObjectOutputStream;
import java.io.Serializable;
import org.junit.jupiter.api.Test;

/** Ratis deserializes the exceptions that other members send. */
class DeserializationGuardTest {
    private record Foreign() implements Serializable {}

    private static Object roundTrip(Object object) throws IOException, ClassNotFoundException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (ObjectOutputStream out = new ObjectOutputStream(bytes)) {
            out.writeObject(object);
        }
        return new ObjectInputStream(new ByteArrayInputStream(bytes.toByteArray())).readObject();
    }

    @Test
    void exceptionsAreReadAndOtherClassesAreNot() throws IOException, ClassNotFoundException {
        DeserializationGuard.enforce();
        assertEquals("disk full", ((IOException) roundTrip(new IOException("disk full"))).getMessage());
        assertThrows(InvalidClassException.class, () -> roundTrip(new Foreign()));
    }
}
