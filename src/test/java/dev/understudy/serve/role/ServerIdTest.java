package dev.understudy.serve.role;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.Test;

class ServerIdTest {
    @Test
    void acceptsGivenAndGeneratedNames() {
        for (String name : List.of("a", "nb-1.example.org", "Node_2", "-", "n".repeat(64), "5f0c2a3e-8d1b-4c7a-9e42-0b6f1d2c3a4b", " a", "site=east")) {
            assertTrue(ServerId.isValid(name), name);
        }
    }

    @Test
    void refusesOtherText() {
        for (String name : List.of("", " ", "=a", "n".repeat(65), "a=" + "n".repeat(65), "a\n", "\na", "a=\nb", "a\033[7m", "a=\u202eb", "x: echo forged #",
                "../a", "a b", "a@replica")) {
            assertFalse(ServerId.isValid(name), name);
        }
    }
}
