package dev.understudy.pair.register;

import dev.understudy.serve.role.Register;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.Map;

/** Asks Pacemaker's registers the questions of {@link RegisterText}. As a program, it lets a test do so on another node or with another PATH. */
public final class RegisterDialogue {
    private RegisterDialogue() {}

    /** A shell command that reads questions and prints the answers. */
    public static String command(String checkout, String resource, String node) {
        return "\"$(%1$s/appliance/bin/find-java)\" -XX:TieredStopAtLevel=1 -cp %1$s/target/understudy.jar:%1$s/target/test-classes %2$s %3$s %4$s"
                .formatted(checkout, RegisterDialogue.class.getName(), resource, node);
    }

    public static void main(String[] arguments) throws IOException {
        try (PacemakerRegisters registers = new PacemakerRegisters(arguments[0], arguments[1])) {
            registers.ask(parseQuestions(new String(System.in.readAllBytes(), StandardCharsets.UTF_8)))
                    .forEach((database, answer) -> System.out.println(database + " " + answer(answer)));
        }
    }

    static Map<String, Register> parseQuestions(String text) {
        Map<String, Register> proposals = new LinkedHashMap<>();
        text.lines().map(line -> line.split(" ", 3))
                .forEach(words -> proposals.put(words[1], words[0].equals("read") ? Register.NONE : RegisterText.parse(words[2])));
        return proposals;
    }

    static String answer(RegisterBackend.Answer answer) {
        return answer.value() == null ? "- " + answer.fault() : RegisterText.value(answer.value());
    }
}
