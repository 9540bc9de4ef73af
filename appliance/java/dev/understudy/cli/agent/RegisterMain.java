package dev.understudy.cli.agent;

import dev.understudy.cli.FatalException;
import dev.understudy.cli.ProgramExit;
import dev.understudy.pair.register.PacemakerRegisters;
import dev.understudy.pair.register.RegisterText;
import java.io.IOException;
import java.nio.charset.StandardCharsets;

/** {@code ocf/register}: Pacemaker's registers as a {@code --register-program}. A server of an earlier release runs it until it is restarted. */
public final class RegisterMain {
    private RegisterMain() {}

    /** @param arguments the resource and this node */
    public static void main(String[] arguments) {
        ProgramExit.end(ProgramExit.statusOf("register", () -> {
            try (PacemakerRegisters registers = new PacemakerRegisters(arguments[0], arguments[1])) {
                registers.ask(RegisterText.parseQuestions(new String(System.in.readAllBytes(), StandardCharsets.UTF_8)))
                        .forEach((database, answer) -> System.out.println(database + " " + RegisterText.answer(answer)));
                return 0;
            } catch (IOException | IllegalArgumentException e) {
                throw new FatalException(e.getMessage(), e);
            }
        }));
    }
}
