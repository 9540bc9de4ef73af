package dev.understudy.net.group;

import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.TreeSet;

/**
 * A member in a process of its own: {@code NAME LIST SECRET}. Says what it hears, one line each; is told what to do on its standard input: {@code ask NAME}.
 * The number at the beginning of a line is the host's monotonic time in nanoseconds, the same for all processes.
 */
final class MemberProgram {
    private MemberProgram() {
    }

    public static void main(String[] arguments) throws Exception {
        long begun = System.nanoTime();
        String name = arguments[0];
        Group group = Group.open(GroupSettings.of(name, arguments[1], Path.of(arguments[2])), () -> Lab.publication(name, 1, "a", 0));
        say("open after " + (System.nanoTime() - begun) / 1_000_000 + " ms");
        group.listen(new GroupListener() {
            @Override
            public void changed(Member member) {
                if (member.presence() == Presence.PRESENT) {
                    say(member.name() + " present" + (member.publishedMs() > 0 ? " published" : ""));
                }
            }

            @Override
            public void suspected(Suspicion suspicion) {
                say("suspicion of " + suspicion.member() + " " + suspicion.cause());
            }
        });
        BufferedReader in = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        for (String line = in.readLine(); line != null; line = in.readLine()) {
            String[] words = line.split(" ");
            switch (words[0]) {
                case "ask" -> say("answers " + new TreeSet<>(group.missing(words[1])));
                default -> say("what? " + line);
            }
        }
        group.close();
    }

    private static synchronized void say(String text) {
        System.out.println(System.nanoTime() + " " + text);
    }
}
