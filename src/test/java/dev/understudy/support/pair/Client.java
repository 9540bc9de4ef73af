package dev.understudy.support.pair;

import dev.understudy.support.Json;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;

/** A connection of one client over TCP, for one thread. Every wait has a limit; the server's probes are answered while waiting. */
public final class Client implements AutoCloseable {
    private static final int READ_BUFFER_BYTES = 64 * 1024;
    private static final int LARGEST_KEPT_BYTES = 1024 * 1024;
    private static final int PROBE_LENGTH_LIMIT_BYTES = 200;

    private final Socket socket;
    private final InputStream in;
    private final OutputStream out;
    private byte[] buffer = new byte[READ_BUFFER_BYTES];
    /** What was read and not yet taken lies from {@code start} to {@code end}; {@code scanned} bytes of it were looked at. */
    private int start;
    private int scanned;
    private int end;
    /** The length of the message at {@code start}, once it is complete; else 0. */
    private int framed;
    private int depth;
    private boolean inString;
    private boolean escaped;
    private final ArrayDeque<Map<String, Object>> notifications = new ArrayDeque<>();
    private long lastId;

    private Client(Socket socket) throws IOException {
        this.socket = socket;
        in = socket.getInputStream();
        out = socket.getOutputStream();
    }

    /** Connects within the limit. */
    public static Client open(InetSocketAddress address, Duration limit) throws IOException {
        Socket socket = new Socket();
        try {
            socket.connect(address, (int) limit.toMillis());
            socket.setTcpNoDelay(true);
            return new Client(socket);
        } catch (IOException e) {
            socket.close();
            throw e;
        }
    }

    /** A request's reply: exactly one of them is not null. */
    public record Reply(long id, Object result, Object error) {
        /**
         * Whether a transaction was committed.
         */
        public boolean committed() {
            return error == null && result instanceof List<?> list
                    && list.stream().noneMatch(one -> one instanceof Map<?, ?> map && map.containsKey("error"));
        }
    }

    /** Sends a request; its params are JSON text, in which single quotes may stand for double ones. */
    public long send(String method, String params) throws IOException {
        long id = ++lastId;
        out.write(("{\"id\":" + id + ",\"method\":\"" + method + "\",\"params\":" + params.replace('\'', '"') + "}").getBytes(StandardCharsets.UTF_8));
        return id;
    }

    /**
     * The next reply; notifications before it are kept.
     *
     * @throws SocketTimeoutException at the limit; the connection can be used on
     * @throws EOFException if the server closed the connection
     */
    public Reply reply(Duration limit) throws IOException {
        long deadline = System.nanoTime() + limit.toNanos();
        while (true) {
            Map<String, Object> message = message(deadline);
            if (message.get("method") == null) {
                return new Reply((Long) message.get("id"), message.get("result"), message.get("error"));
            }
            notifications.add(message);
        }
    }

    /** Sends a request and returns its result; an error is an IOException with its text. */
    public Object call(String method, String params, Duration limit) throws IOException {
        long id = send(method, params);
        Reply reply = reply(limit);
        while (reply.id() != id) {
            reply = reply(limit);
        }
        if (reply.error() != null) {
            throw new IOException(method + ": " + reply.error());
        }
        return reply.result();
    }

    /** Waits for a whole message, without parsing it, and returns its length and its beginning: for messages that are huge. */
    public Head head(int characters, Duration limit) throws IOException {
        awaitFrame(System.nanoTime() + limit.toNanos());
        Head head = new Head(framed, text(Math.min(characters, framed)));
        skip();
        return head;
    }

    /** The length of a message, in bytes, and how it begins. */
    public record Head(int length, String text) {}

    /** Reads what has come, without waiting: answers probes and keeps notifications. */
    public void idle() throws IOException {
        while (frame() > 0 || in.available() > 0) {
            if (frame() == 0) {
                read(Long.MAX_VALUE);
            } else if (!answersProbe()) {
                notifications.add(Json.map(Json.untyped(take())));
            }
        }
    }

    /** The next notification, as {@link #reply}. */
    public Map<String, Object> notification(Duration limit) throws IOException {
        long deadline = System.nanoTime() + limit.toNanos();
        while (notifications.isEmpty()) {
            Map<String, Object> message = message(deadline);
            if (message.get("method") != null) {
                notifications.add(message);
            }
        }
        return notifications.remove();
    }

    /** The notifications that came before replies, in order; they are taken away. */
    public List<Map<String, Object>> takeNotifications() {
        List<Map<String, Object>> taken = new ArrayList<>(notifications);
        notifications.clear();
        return taken;
    }

    private Map<String, Object> message(long deadline) throws IOException {
        awaitFrame(deadline);
        return Json.map(Json.untyped(take()));
    }

    /** Returns when there is a whole message that is no probe; probes are answered. */
    private void awaitFrame(long deadline) throws IOException {
        while (frame() == 0 || answersProbe()) {
            if (frame() == 0) {
                read(deadline);
            }
        }
    }

    private boolean answersProbe() throws IOException {
        if (framed > PROBE_LENGTH_LIMIT_BYTES || !text(framed).contains("\"echo\"")) {
            return false;
        }
        Map<String, Object> message = Json.map(Json.untyped(text(framed)));
        if (!"echo".equals(message.get("method")) || message.get("id") == null) {
            return false;
        }
        take();
        out.write(("{\"id\":" + (message.get("id") instanceof Long number ? number : "\"" + message.get("id") + "\"")
                + ",\"result\":[],\"error\":null}").getBytes(StandardCharsets.UTF_8));
        return true;
    }

    private String text(int length) {
        return new String(buffer, start, length, StandardCharsets.UTF_8);
    }

    /** Takes the message that was framed. */
    private String take() {
        String text = text(framed);
        skip();
        return text;
    }

    private void skip() {
        start += framed;
        scanned = 0;
        framed = 0;
        if (start == end && buffer.length > LARGEST_KEPT_BYTES) {
            buffer = new byte[READ_BUFFER_BYTES];
            start = 0;
            end = 0;
        }
    }

    /** The length of the message at {@code start} if it is complete, else 0. */
    private int frame() {
        for (int i = start + scanned; i < end && framed == 0; i++) {
            byte b = buffer[i];
            scanned++;
            if (escaped) {
                escaped = false;
            } else if (inString) {
                escaped = b == '\\';
                inString = b != '"';
            } else if (b == '"') {
                inString = true;
            } else if (b == '{' || b == '[') {
                depth++;
            } else if ((b == '}' || b == ']') && --depth == 0) {
                framed = scanned;
            }
        }
        return framed;
    }

    private void read(long deadline) throws IOException {
        if (start > 0) {
            System.arraycopy(buffer, start, buffer, 0, end - start);
            end -= start;
            start = 0;
        }
        if (end == buffer.length) {
            buffer = Arrays.copyOf(buffer, 2 * buffer.length);
        }
        long rest = Math.min(Integer.MAX_VALUE, (deadline - System.nanoTime()) / 1_000_000);
        if (rest <= 0 && in.available() == 0) {
            throw new SocketTimeoutException("no message in time");
        }
        socket.setSoTimeout((int) Math.max(1, rest));
        int count = in.read(buffer, end, buffer.length - end);
        if (count < 0) {
            throw new EOFException("the server closed the connection");
        }
        end += count;
    }

    @Override
    public void close() {
        try {
            socket.close();
        } catch (IOException e) {
            throw new Trouble("closing a connection", e);
        }
    }
}
