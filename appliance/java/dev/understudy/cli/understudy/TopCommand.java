package dev.understudy.cli.understudy;

import dev.understudy.cli.Command;
import dev.understudy.cli.FatalException;
import dev.understudy.cli.Terminal;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.LocalTime;
import java.time.ZoneId;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * The command that shows what a server does, anew each second, until it is interrupted: "top". Where no terminal can be drawn on, it shows one second and ends.
 */
final class TopCommand {
    /** Another screen than that of the shell, without a cursor, on which long lines are cut. */
    private static final String BEGIN = "\033[?1049h\033[?25l\033[?7l";
    private static final String END = "\033[?7h\033[?25h\033[?1049l";
    private static final int USUAL_HEIGHT_LINES = 24;

    private final Figures figures;
    private final LongSupplier limitSeconds;
    private final PrintStream out;

    /** Asks the server for its figures, as JSON. */
    @FunctionalInterface
    interface Figures {
        String ask();
    }

    /** @param limitSeconds when to end; 0 for never */
    TopCommand(Figures figures, LongSupplier limitSeconds, PrintStream out) {
        this.figures = figures;
        this.limitSeconds = limitSeconds;
        this.out = out;
    }

    Command command() {
        return new Command("top", "", 0, 0, arguments -> {
            TopSample before = look();
            if (Terminal.is(1)) {
                Thread leave = new Thread(() -> show(END));
                Runtime.getRuntime().addShutdownHook(leave);
                show(BEGIN);
                draw(before);
                Runtime.getRuntime().removeShutdownHook(leave);
                show(END);
            } else {
                pause();
                TopScreen.lines(before, look(), LocalTime.now(ZoneId.systemDefault())).forEach(out::println);
                out.flush();
            }
            return 0;
        });
    }

    private TopSample look() {
        return TopSample.read(figures.ask().getBytes(StandardCharsets.UTF_8), System.nanoTime());
    }

    private void draw(TopSample first) {
        TopSample before = first;
        long limitNs = TimeUnit.SECONDS.toNanos(limitSeconds.getAsLong());
        while (limitNs == 0 || before.takenNs() - first.takenNs() < limitNs) {
            pause();
            String trouble = null;
            TopSample now = before;
            try {
                now = look();
            } catch (FatalException gone) {
                trouble = gone.getMessage();
                now = before.at(System.nanoTime());
            }
            List<String> lines = TopScreen.lines(before, now, LocalTime.now(ZoneId.systemDefault()));
            StringBuilder screen = new StringBuilder("\033[H");
            if (trouble != null) {
                screen.append("\033[7m").append(trouble).append("\033[0m\033[K\n");
            }
            int height = height() - (trouble == null ? 0 : 1);
            for (int i = 0; i < Math.min(height, lines.size()); i++) {
                screen.append(i == 0 ? "" : "\n").append(lines.get(i)).append("\033[K");
            }
            show(screen.append("\033[J").toString());
            before = now;
        }
    }

    private void show(String text) {
        out.print(text);
        out.flush();
    }

    /** How many lines the terminal has now; some do not say. */
    private static int height() {
        try {
            Process size = new ProcessBuilder("stty", "size").redirectInput(Path.of("/dev/tty").toFile()).redirectErrorStream(true).start();
            String[] words = new String(size.getInputStream().readAllBytes(), StandardCharsets.US_ASCII).strip().split(" ");
            int lines = Integer.parseInt(words[0]);
            return lines > 0 ? lines : USUAL_HEIGHT_LINES;
        } catch (IOException | NumberFormatException e) {
            return USUAL_HEIGHT_LINES;
        }
    }

    private static void pause() {
        try {
            TimeUnit.SECONDS.sleep(1);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new FatalException("interrupted");
        }
    }
}
