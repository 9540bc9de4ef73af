package dev.understudy.cli.understudy;

import dev.understudy.cli.FatalException;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.PrintStream;
import java.util.function.Function;

/** Asks whoever sits at the terminal for what the command line does not say, again and again until the answer will do. */
final class Dialog {
    private final boolean isAnswered;
    private final BufferedReader in;
    private final PrintStream out;

    /** @param isAnswered whether there is somebody; if not, what the command line says has to do */
    Dialog(boolean isAnswered, BufferedReader in, PrintStream out) {
        this.isAnswered = isAnswered;
        this.in = in;
        this.out = out;
    }

    boolean isAnswered() {
        return isAnswered;
    }

    /** Tells whoever is there something that helps to answer the next question. */
    void tell(String text) {
        if (isAnswered) {
            out.println(text);
        }
    }

    /**
     * Finds out one value.
     *
     * @param given what the command line says, or null; without somebody to ask, null is taken for an empty answer
     * @param offered the answer of who just presses Enter; may be empty
     * @param reading makes a value of an answer, or throws a {@link FatalException} that says what is wrong with it
     * @param doubt says why a value is probably wrong, or nothing. What the command line says, and what is answered twice, is taken all the same
     */
    <T> T ask(String question, String given, String offered, Function<String, T> reading, Function<T, String> doubt) {
        String answer = given == null && !isAnswered ? "" : given;
        String insisted = answer;
        while (true) {
            if (answer == null) {
                answer = read(question, offered);
            }
            try {
                T value = reading.apply(answer);
                String reason = doubt.apply(value);
                if (reason.isEmpty()) {
                    return value;
                }
                out.println(reason);
                if (answer.equals(insisted)) {
                    out.println("Continuing with " + answer + " anyway.");
                    return value;
                }
                out.println("Enter the same answer again to use it anyway.");
                insisted = answer;
            } catch (FatalException wrong) {
                if (!isAnswered) {
                    throw wrong;
                }
                out.println(wrong.getMessage());
            }
            answer = null;
        }
    }

    /** The same for a value that is either right or wrong. */
    <T> T ask(String question, String given, String offered, Function<String, T> reading) {
        return ask(question, given, offered, reading, value -> "");
    }

    private String read(String question, String offered) {
        out.print(question + (offered.isEmpty() ? "" : " [" + offered + "]") + ": ");
        out.flush();
        try {
            String line = in.readLine();
            if (line == null) {
                out.println();
                throw new FatalException("the input ended without an answer; nothing was created");
            }
            return line.isBlank() ? offered : line.strip();
        } catch (IOException e) {
            throw new FatalException("cannot read the answer: " + e.getMessage() + "; nothing was changed");
        }
    }
}
