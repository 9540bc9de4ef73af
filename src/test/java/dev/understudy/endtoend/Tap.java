package dev.understudy.endtoend;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;

/**
 * Another address of a server. It notes since when clients ask by {@code monitor_cond_since}, and counts how often the server answers with everything. And it
 * can change what the server says.
 */
final class Tap implements AutoCloseable {
    private static final String EVERYTHING = "\"result\":[false,\"";
    private static final Pattern SINCE = Pattern.compile("\\}, ?\"([0-9a-f]{8}-[0-9a-f-]{27})\" ?\\]");
    /** What is looked for is at most as long. */
    private static final int LONGEST_CHARS = 48;
    private static final int BUFFER_BYTES = 64 * 1024;

    private final ServerSocket listener;
    private final List<String> asked = Collections.synchronizedList(new ArrayList<>());
    private final Set<Socket> sockets = ConcurrentHashMap.newKeySet();
    private final AtomicInteger dumps = new AtomicInteger();
    private volatile UnaryOperator<String> forgery = text -> text;
    private final AtomicInteger breaks = new AtomicInteger();
    private volatile long connectionLimitBytes = Long.MAX_VALUE;
    private volatile int bytesPerMs = Integer.MAX_VALUE;

    Tap(InetSocketAddress target) {
        try {
            listener = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        Thread.ofPlatform().daemon().name("tap").start(() -> accept(target));
    }

    String remote() {
        return "tcp:127.0.0.1:" + listener.getLocalPort();
    }

    /** How often a client was sent everything. */
    int dumps() {
        return dumps.get();
    }

    /** The transactions since which clients asked, in order: only zeros ask for everything. */
    List<String> asked() {
        return List.copyOf(asked);
    }

    /** From now on clients are told this instead of what the server says; it must be as long. */
    void forge(String text, String instead) {
        forgery = said -> said.replace(text, instead);
    }

    /** From now on no more gets through in either direction than so many bytes in a millisecond. */
    void slowDown(int toBytesPerMs) {
        bytesPerMs = toBytesPerMs;
    }

    /** From now on a connection ends when the server has sent so much over it. */
    void breakAfter(long bytes) {
        connectionLimitBytes = bytes;
    }

    /** How many connections were ended for that. */
    int breaks() {
        return breaks.get();
    }

    private void accept(InetSocketAddress target) {
        while (!listener.isClosed()) {
            try {
                Socket client = listener.accept();
                Thread.ofPlatform().daemon().start(() -> connect(client, target));
            } catch (IOException e) {
                return;
            }
        }
    }

    private void connect(Socket client, InetSocketAddress target) {
        sockets.add(client);
        try {
            Socket server = new Socket(target.getAddress(), target.getPort());
            sockets.add(server);
            Thread.ofPlatform().daemon().start(() -> pass(client, server, false));
            pass(server, client, true);
        } catch (IOException e) {
            end(client);
        }
    }

    private void pass(Socket from, Socket to, boolean counting) {
        try {
            InputStream in = from.getInputStream();
            OutputStream out = to.getOutputStream();
            byte[] buffer = new byte[BUFFER_BYTES];
            String before = "";
            long passedBytes = 0;
            for (int length = in.read(buffer); length >= 0; length = in.read(buffer)) {
                passedBytes += length;
                if (counting && passedBytes > connectionLimitBytes) {
                    breaks.incrementAndGet();
                    break;
                }
                String said = new String(buffer, 0, length, StandardCharsets.ISO_8859_1);
                if (counting) {
                    said = forgery.apply(said);
                    System.arraycopy(said.getBytes(StandardCharsets.ISO_8859_1), 0, buffer, 0, length);
                }
                String text = before + said;
                int known = before.length();
                if (counting) {
                    dumps.addAndGet(count(text, EVERYTHING, known));
                } else {
                    SINCE.matcher(text).results().filter(found -> found.end() > known).forEach(found -> asked.add(found.group(1)));
                }
                before = text.substring(Math.max(0, text.length() - LONGEST_CHARS));
                out.write(buffer, 0, length);
                Thread.sleep(length / bytesPerMs);
            }
        } catch (IOException | InterruptedException e) {
            // One of the two ended the connection.
        }
        end(from);
        end(to);
    }

    /** How often a text occurs so that its end is new. */
    private static int count(String text, String wanted, int known) {
        int count = 0;
        for (int at = text.indexOf(wanted); at >= 0; at = text.indexOf(wanted, at + 1)) {
            count += at + wanted.length() > known ? 1 : 0;
        }
        return count;
    }

    private static void end(Socket socket) {
        try {
            socket.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() {
        try {
            listener.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        sockets.forEach(Tap::end);
    }
}
