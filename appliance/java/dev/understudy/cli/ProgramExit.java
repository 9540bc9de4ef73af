package dev.understudy.cli;

import dev.understudy.base.vlog.PlainText;
import dev.understudy.base.vlog.Vlog;
import dev.understudy.data.schema.OvsdbException;
import java.util.function.IntSupplier;
import org.slf4j.LoggerFactory;

/** How every program of ours ends: with one line on standard error when it failed, never with a stack trace. */
public final class ProgramExit {
    /** The exit status of a program that failed. */
    public static final int FAILURE = 1;

    private ProgramExit() {
    }

    /**
     * Ends the process of a program that has no more to do. {@link System#exit} would do the same, and first look in all jars for a logger
     * to tell: a fifth of the time of a small command.
     */
    public static void end(int status) {
        System.out.flush();
        System.err.flush();
        Runtime.getRuntime().halt(status);
    }

    /** Runs a program; returns its exit status. */
    public static int statusOf(String program, IntSupplier body) {
        try {
            return body.getAsInt();
        } catch (EarlyExit e) {
            return 0;
        } catch (FatalException | OvsdbException e) {
            if (!e.getMessage().isEmpty()) {
                System.err.println(program + ": " + PlainText.block(e.getMessage()));
            }
            return FAILURE;
        } catch (RuntimeException | Error bug) {
            LoggerFactory.getLogger("util").debug("internal error", bug);
            boolean isHeapFull = bug instanceof OutOfMemoryError && String.valueOf(bug.getMessage()).startsWith("Java heap space");
            System.err.println(program + (isHeapFull ? ": out of memory; provide more memory, or raise the heap limit with -Xmx in UNDERSTUDY_JVM_OPTIONS"
                    : ": internal error: " + PlainText.line(bug.toString()) + "; please report this bug"));
            return FAILURE;
        } finally {
            System.out.flush();
            Vlog.system().drain();
        }
    }
}
