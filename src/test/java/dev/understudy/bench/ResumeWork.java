package dev.understudy.bench;

import dev.understudy.support.Json;
import dev.understudy.support.pair.Client;
import dev.understudy.support.pair.Pair;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Clients with {@code monitor_cond_since} on a large database, who after a failover ask the new active server for what they do not have yet.
 *
 * <p>Each has its own full copy before, and is told of some changes; more are made after the failover, before they are back. The peer answers
 * each of them with the whole database, one after the other, so it has fewer clients, and their share counts.
 *
 * @param name the name on the command line
 * @param seed the database
 * @param ours how many clients our server has
 * @param peers how many the peer has
 * @param pairs makes the pairs
 */
record ResumeWork(String name, SeedFile seed, int ours, int peers, Pairs pairs) implements Work {
    private static final double PERCENT = 100;
    private static final int CHANGES = 50;
    private static final int HEAD_CHARACTERS = 300;
    private static final Duration LIMIT = Duration.ofMinutes(2);
    private static final String ZERO = "00000000-0000-0000-0000-000000000000";

    private String label() {
        return String.format(java.util.Locale.ROOT, "%d clients (peer: %d) on %,d flows after a failover", ours, peers, seed.flows());
    }

    private Figure share() {
        return Figure.higher(label(), "resume without a full dump", "%").goal(PERCENT);
    }

    private Figure seconds() {
        return Figure.lower(label(), "until the last has what it lacks", "s");
    }

    private Figure volume() {
        return Figure.lower(label(), "sent to a client", "MB");
    }

    @Override
    public List<Figure> figures() {
        return List.of(share(), seconds(), volume());
    }

    @Override
    public int rounds() {
        return 1;
    }

    @Override
    public Stand open(ServerKind kind, Path directory) throws IOException {
        return new ResumeStand(pairs.local(kind, directory, BenchSchema.PAIR, member -> seed.write(member.database())), kind.isOurs() ? ours : peers);
    }

    private final class ResumeStand implements Stand {
        private final Pair pair;
        private final int count;
        private final List<Client> clients = new ArrayList<>();
        private final List<String> ids = new ArrayList<>();
        private long value = Template.FIRST_VALUE;

        ResumeStand(Pair pair, int count) {
            this.pair = pair;
            this.count = count;
        }

        @Override
        public void round(Sample sample) throws IOException {
            fetch();
            change();
            listen();
            closeClients();
            pair.active().kill();
            pair.takeOver();
            change();
            List<Client.Head> heads = new ArrayList<>();
            long start = System.nanoTime();
            for (String id : ids) {
                ask(id);
            }
            for (Client client : clients) {
                heads.add(client.head(HEAD_CHARACTERS, LIMIT));
            }
            sample.record(seconds(), (System.nanoTime() - start) / 1e9);
            sample.record(share(), PERCENT * heads.stream().filter(head -> result(head).startsWith("[true")).count() / count);
            sample.record(volume(), heads.stream().mapToLong(Client.Head::length).average().orElse(0) / 1e6);
            closeClients();
            ids.clear();
            pair.restartBackup();
            pair.awaitReady();
        }

        /** Lets each client get the whole database. */
        private void fetch() throws IOException {
            for (int i = 0; i < count; i++) {
                ask(ZERO);
                String result = result(clients.getLast().head(HEAD_CHARACTERS, LIMIT));
                ids.add(result.split("\"")[1]);
                for (Client client : clients) {
                    client.idle();
                }
            }
        }

        private void ask(String id) throws IOException {
            Client client = Client.open(pair.active().address(), LIMIT);
            clients.add(client);
            client.send("monitor_cond_since", "['Bench','m',{'Port':[{}],'Switch':[{}],'Datapath':[{}],'Flow':[{}]},'" + id + "']");
        }

        private static String result(Client.Head head) {
            int at = head.text().indexOf("\"result\":");
            if (at < 0) {
                throw new IllegalStateException("no result at the beginning of " + head);
            }
            return head.text().substring(at + "\"result\":".length()).replace(" ", "");
        }

        private void change() throws IOException {
            try (Connection writer = Connection.open(pair.active().socket())) {
                for (int i = 0; i < CHANGES; i++) {
                    writer.call(Requests.insert(), Template.FIRST_VALUE + i, ++value);
                }
            }
        }

        /** Lets each client hear of all changes. */
        private void listen() throws IOException {
            for (int i = 0; i < count; i++) {
                for (int rows = 0; rows < CHANGES;) {
                    List<Object> params = Json.list(clients.get(i).notification(LIMIT).get("params"));
                    ids.set(i, (String) params.get(1));
                    rows += ((Map<?, ?>) Json.map(params.get(2)).getOrDefault("Port", Map.of())).size();
                }
            }
        }

        private void closeClients() {
            clients.forEach(Client::close);
            clients.clear();
        }

        @Override
        public void close() {
            closeClients();
            pair.close();
        }
    }
}
