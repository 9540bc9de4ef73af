package dev.understudy.server.http;

import dev.understudy.base.vlog.Vlog;
import java.io.FileDescriptor;
import java.io.FileInputStream;
import java.io.FileOutputStream;
import java.io.IOException;
import java.util.List;
import sun.misc.Signal;
import sun.misc.SignalHandler;

/**
 * Speaks HTTP for a server, in a process of its own. The server stops as a whole for tens of milliseconds whenever it collects its young objects, and its
 * threads compete with each other for processors; whoever asks whether it is well shall not wait for that.
 *
 * <p>Standard input and output lead to the server, standard error to its log. What asks the server to end is none of our business: this ends with it.
 */
final class HttpMain {
    private static final List<String> SIGNALS = List.of("INT", "TERM", "HUP");

    private HttpMain() {
    }

    /** @param arguments where to listen */
    public static void main(String[] arguments) {
        SIGNALS.forEach(name -> Signal.handle(new Signal(name), SignalHandler.SIG_IGN));
        Vlog.system().set("syslog:off");
        Vlog.system().set("PATTERN:console:%m");
        try {
            MessageStream server = new MessageStream(new FileInputStream(FileDescriptor.in), new FileOutputStream(FileDescriptor.out));
            HttpListener listener = new HttpListener(HttpSettings.address(arguments[0]), server);
            listener.open();
            while (true) {
                listener.take(server.receive());
            }
        } catch (IOException ended) {
            Runtime.getRuntime().halt(0);
        }
    }
}
