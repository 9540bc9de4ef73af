package dev.understudy.pair.simulator;

import com.fasterxml.jackson.databind.JsonNode;
import dev.understudy.net.wire.JsonRpcMessage;
import dev.understudy.serve.access.Principal;
import dev.understudy.serve.role.ClientService;
import dev.understudy.serve.role.ServerId;
import dev.understudy.serve.transact.MessageId;
import dev.understudy.serve.transact.PendingTransaction;
import dev.understudy.support.Json;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Clients that pipeline writes to any server. Checks that a write executes at most once and in its client's order, that its reply tells the truth and
 * comes only after the client's server shows it, and that no client waits for ever.
 */
final class ForwardingClients {
    /** In a reply, in place of the write's index. */
    static final long REFUSED = -1;

    private static final int PIPELINE_WRITES = 4;

    private final Map<ServerId, Client> connected = new TreeMap<>();
    private final Map<Integer, Client> owners = new HashMap<>();
    private final BitSet executed = new BitSet();
    private final BitSet refused = new BitSet();
    /** The forwarding code logs what a client throws, so violations are kept until the end. */
    private final List<String> violations = new ArrayList<>();
    private long forwarded;

    static int number(PendingTransaction transaction) {
        return Integer.parseInt(new String(transaction.id().text(), StandardCharsets.US_ASCII));
    }

    void write(SimulatedForwarding server, int number) {
        Client client = connected.compute(new ServerId(server.id()), (_, last) -> last != null && last.isConnected() ? last : new Client(server));
        if (client.open.size() < PIPELINE_WRITES) {
            JsonRpcMessage request = JsonRpcMessage.parse(("{\"id\":" + number + ",\"method\":\"transact\",\"params\":[]}").getBytes(StandardCharsets.UTF_8));
            owners.put(number, client);
            client.open.add(number);
            server.transact(new PendingTransaction(client, null, request, new MessageId(request.text(), request.idFrom(), request.idTo()), 0));
        }
    }

    void executes(int number) {
        Client client = owners.get(number);
        check(!executed.get(number), number, "is executed twice");
        check(!refused.get(number), number, "is executed after it was refused");
        check(number >= client.lastExecuted, number, "is executed after a later one of its client");
        executed.set(number);
        client.lastExecuted = number;
    }

    private void check(boolean holds, int number, String violation) {
        if (!holds) {
            violations.add("write " + number + " " + violation);
        }
    }

    void rests() {
        connected.values().stream().filter(Client::isConnected).forEach(client -> client.open.forEach(number -> check(false, number, "gets no reply")));
        if (!violations.isEmpty()) {
            throw new AssertionError(violations.getFirst());
        }
    }

    /** How many writes were acknowledged by a backup. */
    long forwarded() {
        return forwarded;
    }

    private final class Client implements PendingTransaction.Client {
        private final SimulatedForwarding server;
        private final Set<Integer> open = new TreeSet<>();
        private int lastExecuted;
        private boolean isClosed;

        Client(SimulatedForwarding server) {
            this.server = server;
        }

        boolean isConnected() {
            return !isClosed && server.isAlive();
        }

        @Override
        public void answer(PendingTransaction transaction, byte[] text, int from, int to) {
            JsonNode reply = Json.parse(new String(text, from, to - from, StandardCharsets.UTF_8));
            int number = number(transaction);
            long index = reply.get(1).asLong();
            check(open.remove(number) && reply.get(0).asInt() == number, number, "gets a reply that is not its own");
            check(executed.get(number) == (index != REFUSED), number, "gets a false reply");
            check(server.shown() >= index, number, "is acknowledged before its server shows it");
            refused.set(number, index == REFUSED);
            forwarded += index != REFUSED && server.service() instanceof ClientService.Backup ? 1 : 0;
        }

        @Override
        public void outcomeUnknown(PendingTransaction transaction) {
            isClosed = true;
        }

        @Override
        public boolean isGone() {
            return isClosed;
        }

        @Override
        public void canceled(PendingTransaction transaction) {
            check(isClosed, number(transaction), "is canceled");
        }

        @Override
        public boolean holdsLock(String lock) {
            return false;
        }

        @Override
        public Principal principal() {
            return Principal.ADMINISTRATOR;
        }
    }
}
