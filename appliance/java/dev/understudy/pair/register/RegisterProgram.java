package dev.understudy.pair.register;

import dev.understudy.serve.role.Register;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;

/** A user's program that stores the registers. It is run once for each request, and speaks {@link RegisterText}. */
final class RegisterProgram implements RegisterBackend {
    private final String program;
    private final long limitMs;
    private final Subprocess subprocess = new Subprocess();

    RegisterProgram(String program, long limitMs) {
        this.program = program;
        this.limitMs = limitMs;
    }

    @Override
    public Map<String, Answer> ask(Map<String, Register> proposals) throws IOException {
        String output = subprocess.run(new ProcessBuilder(program).redirectErrorStream(true), RegisterText.questions(proposals), limitMs).output();
        Map<String, Answer> answers = new HashMap<>();
        String complaint = "the --register-program printed no answer for this database";
        for (String line : output.lines().toList()) {
            String[] parts = line.split(" ", 2);
            try {
                if (parts.length == 2) {
                    answers.put(parts[0], RegisterText.parseAnswer(parts[1]));
                } else {
                    complaint = line;
                }
            } catch (IllegalArgumentException e) {
                complaint = line;
            }
        }
        for (String database : proposals.keySet()) {
            answers.putIfAbsent(database, new Answer(null, complaint));
        }
        return answers;
    }

    @Override
    public void close() {
        subprocess.kill();
    }
}
