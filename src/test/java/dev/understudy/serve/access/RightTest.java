package dev.understudy.serve.access;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;

import dev.understudy.pair.peering.PeerMethod;
import java.io.IOException;
import java.lang.reflect.Field;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The table of rights is complete, and the manual shows it. */
class RightTest {
    private static final Pattern CODE = Pattern.compile("`([^`]+)`");

    private static List<String> cells(String row) {
        return Stream.of(row.substring(1).split("\\|")).map(String::strip).toList();
    }

    @Test
    void theManualShowsTheSameTable() throws IOException {
        List<List<String>> table = Files.readAllLines(Path.of("docs/security.md")).stream().dropWhile(line -> !line.startsWith("| Right |"))
                .takeWhile(line -> line.startsWith("|")).map(RightTest::cells).toList();
        List<Principal.Kind> kinds = table.getFirst().stream().skip(2).map(kind -> Principal.Kind.valueOf(kind.toUpperCase(Locale.ROOT))).toList();
        assertEquals(List.of(Principal.Kind.values()), kinds);
        List<String> shown = table.stream().skip(2).map(row -> row.getFirst().toUpperCase(Locale.ROOT) + " "
                + CODE.matcher(row.get(1)).results().map(code -> code.group(1)).toList() + " " + row.subList(2, row.size())).toList();
        assertEquals(Arrays.stream(Right.values()).map(right -> right + " " + right.requests() + " "
                + kinds.stream().map(kind -> Principal.of(kind).may(right) ? "yes" : "").toList()).toList(), shown);
    }

    @Test
    void everyMethodBetweenServersIsListed() throws IllegalAccessException {
        for (Field constant : PeerMethod.class.getDeclaredFields()) {
            constant.setAccessible(true);
            if (!constant.getName().equals("PREFIX")) {
                assertNotNull(Right.of((String) constant.get(null)), constant.getName());
            }
        }
    }

    @Test
    void anUnlistedRequestIsRefusedEvenToAServer() {
        assertFalse(Principal.SERVER.may("understudy.unlisted"));
        assertFalse(Principal.SERVER.may("/unlisted"));
    }
}
