package dev.understudy.cli.understudy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.understudy.cli.FatalException;
import java.io.BufferedReader;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.io.StringReader;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;

/** Whoever answers wrongly is asked again; what a script says is right or ends the program. */
class DialogTest {
    private final ByteArrayOutputStream said = new ByteArrayOutputStream();

    private Dialog dialog(boolean isAnswered, String answers) {
        return new Dialog(isAnswered, new BufferedReader(new StringReader(answers)), new PrintStream(said, true, StandardCharsets.UTF_8));
    }

    private static int port(Dialog dialog, String given) {
        return dialog.ask("Port", given, "6641", ListenAddress::port, port -> port == 80 ? "80 is in use" : "");
    }

    @Test
    void aWrongAnswerIsAskedForAgain() {
        assertEquals(7, port(dialog(true, "x\n70000\n 7 \n"), null));
        assertEquals("Port [6641]: 'x' is not a port number from 1 to 65535\nPort [6641]: '70000' is not a port number from 1 to 65535\nPort [6641]: ",
                said.toString(StandardCharsets.UTF_8));
        assertEquals(6641, port(dialog(true, "\n"), "zero"));
    }

    @Test
    void aDoubtfulAnswerIsTakenWhenItIsRepeated() {
        assertEquals(80, port(dialog(true, "80\n80\n"), null));
        assertEquals(81, port(dialog(true, "80\n81\n"), null));
        assertEquals(80, port(dialog(true, ""), "80"));
        assertEquals(80, port(dialog(false, ""), "80"));
    }

    @Test
    void nobodyIsAskedWhereNobodyIs() {
        assertEquals("'' is not a port number from 1 to 65535", assertThrows(FatalException.class, () -> port(dialog(false, "7\n"), null)).getMessage());
        assertEquals("the input ended without an answer; nothing was created",
                assertThrows(FatalException.class, () -> port(dialog(true, "x\n"), null)).getMessage());
    }
}
