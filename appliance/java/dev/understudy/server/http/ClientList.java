package dev.understudy.server.http;

import dev.understudy.base.vlog.NumberText;
import dev.understudy.data.json.JsonWriter;
import dev.understudy.serve.configuration.AdministrationException;
import dev.understudy.server.session.ObservedSession;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** The clients of a server, those that cause the most load first: the control command {@code understudy/clients}, and the same rows for other views. */
public final class ClientList {
    public static final String USAGE = "[--sort=cpu|bytes|transactions|conditions|backlog|memory] [--limit=N] [--json]";
    private static final int DEFAULT_LIMIT = 20;
    private static final String LINE = "%-28s %-24s %6s %9s %10s %10s %12s %10s %10s %10s\n";
    private static final double NS_PER_SECOND = 1e9;
    private static final Comparator<ObservedSession> BY_CPU = Comparator.comparingDouble(ObservedSession::cpuShare).thenComparingLong(ObservedSession::cpuNs);
    private static final Map<String, Comparator<ObservedSession>> ORDERS = Map.of(
            "cpu", BY_CPU,
            "memory", Comparator.comparingLong(ObservedSession::memoryBytes),
            "bytes", Comparator.comparingLong(session -> session.sentBytes() + session.receivedBytes()),
            "transactions", Comparator.comparingLong(ObservedSession::transactions),
            "conditions", Comparator.comparingLong(ObservedSession::conditionChanges),
            "backlog", Comparator.comparingLong(ObservedSession::queuedBytes).thenComparingLong(ObservedSession::sentBytes));

    private ClientList() {}

    /** The first clients in one of the orders of {@link #USAGE}. */
    static List<ObservedSession> top(List<ObservedSession> sessions, String order, int limit) {
        return sessions.stream().sorted(ORDERS.get(order).reversed()).limit(limit).toList();
    }

    /**
     * Answers the control command.
     *
     * @throws AdministrationException for a wrong argument
     */
    public static String answer(List<ObservedSession> sessions, List<String> arguments) {
        String order = "cpu";
        int limit = DEFAULT_LIMIT;
        for (String argument : arguments) {
            String value = argument.substring(argument.indexOf('=') + 1);
            if (argument.startsWith("--sort=") && ORDERS.containsKey(value)) {
                order = value;
            } else if (argument.matches("--limit=[0-9]{1,9}")) {
                limit = Integer.parseInt(value);
            } else if (!argument.equals("--json")) {
                throw new AdministrationException("invalid argument " + argument + "; usage: " + USAGE);
            }
        }
        List<ObservedSession> first = top(sessions, order, limit);
        if (arguments.contains("--json")) {
            JsonWriter out = new JsonWriter().beginObject().name("sessions").value(sessions.size()).name("clients");
            return write(first, out).endObject().toString();
        }
        return table(first) + (first.size() < sessions.size() ? "and " + (sessions.size() - first.size()) + " more\n" : "");
    }

    private static String table(List<ObservedSession> sessions) {
        StringBuilder text = new StringBuilder(
                LINE.formatted("CONNECTION", "CLIENT", "CPU%", "CPU TIME", "SENT", "RECEIVED", "TRANSACTIONS", "CONDITIONS", "BACKLOG", "MEMORY"));
        for (ObservedSession session : sessions) {
            text.append(LINE.formatted(session.name(), session.client().isEmpty() ? "-" : session.client(), NumberText.percent(session.cpuShare()),
                    cpuTime(session), NumberText.bytes(session.sentBytes()), NumberText.bytes(session.receivedBytes()), session.transactions(),
                    session.conditionChanges(), NumberText.bytes(session.queuedBytes()), NumberText.bytes(session.memoryBytes())));
        }
        return text.toString();
    }

    static String cpuTime(ObservedSession session) {
        return NumberText.seconds(session.cpuNs() / NS_PER_SECOND);
    }

    /** Writes an array. Its members are part of the interface. */
    static JsonWriter write(List<ObservedSession> sessions, JsonWriter out) {
        out.beginArray();
        for (ObservedSession session : sessions) {
            out.beginObject().name("connection").value(session.name()).name("client").value(session.client()).name("age_ms").value(session.ageMs())
                    .name("monitors").value(session.monitors()).name("sent_bytes").value(session.sentBytes())
                    .name("received_bytes").value(session.receivedBytes()).name("queued_bytes").value(session.queuedBytes())
                    .name("cpu_us").value(TimeUnit.NANOSECONDS.toMicros(session.cpuNs())).name("cpu_share").value(session.cpuShare())
                    .name("transactions").value(session.transactions()).name("condition_changes").value(session.conditionChanges())
                    .name("memory_bytes").value(session.memoryBytes()).endObject();
        }
        return out.endArray();
    }
}
