package dev.understudy.serve.transact;

import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.understudy.base.memory.Account;
import dev.understudy.base.memory.Use;
import org.junit.jupiter.api.Test;

class DataLimitTest {
    private static final String SCHEMA = """
            {"name":"T","version":"1.0.0","tables":{"a":{"columns":{"k":{"type":"integer"},"s":{"type":"string"},"t":{"type":"string"},"u":{"type":"string"}}}}}
            """;
    private static final String ACCEPTED = "[{'count':1}]";

    private static String text(String column, String letter) {
        return "'" + column + "':'" + letter.repeat(50) + "'";
    }

    private static void assertUpdate(Theatre theatre, String columns, String expected) {
        theatre.submit("{'op':'update','table':'a','where':[],'row':{" + columns + "}}");
        String told = theatre.run().toString();
        assertTrue(told.contains(expected), told);
    }

    /** Such a string becomes an object, while the row's base still holds the old one. */
    @Test
    void replacedStringsCannotTakeAFullDatabaseFarBeyondItsLimit() {
        try (Theatre theatre = new Theatre(SCHEMA)) {
            theatre.submit("{'op':'insert','table':'a','row':{" + text("s", "a") + "," + text("t", "b") + "," + text("u", "c") + "}}");
            theatre.run();
            Account data = theatre.budget.open();
            data.set(Use.DATA, theatre.budget.dataLimitBytes() / 4 * 5);
            assertUpdate(theatre, "'k':1", ACCEPTED);
            assertUpdate(theatre, text("s", "d"), "the databases would exceed their limit");

            data.set(Use.DATA, theatre.budget.dataLimitBytes() + 1);
            assertUpdate(theatre, text("s", "d"), ACCEPTED);
        }
    }
}
