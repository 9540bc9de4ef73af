package dev.understudy.cluster.simulator;

import com.fasterxml.jackson.databind.JsonNode;
import dev.understudy.support.Json;
import dev.understudy.support.JsonRpcClient;
import dev.understudy.support.pair.Waiting;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * One mistake, and the {@code undo} or {@code restore} that is to take it back. The command runs on any member, which may lag or be cut off, and the operator
 * may abandon it. The rows must then be what the operator was told. The cluster must have settled, and must settle again.
 */
final class Operator {

    private static final int PATIENCE_MS = 1_500;
    private static final int ANSWER_LIMIT_MS = 8_000;
    private static final Pattern ID = Pattern.compile("(?m)^\\d\\S* \\S+ +([0-9a-f]{12})");

    private enum Fault { NONE, LAG, CUT_OFF }

    private final Round round;
    private final SimulatedCluster cluster;
    private final String database;
    /** The names of this trial's rows start with it. */
    private final String prefix;
    /** What the rows are unless the command has changed them. */
    private final Map<String, String> rows = new TreeMap<>();

    Operator(Round round, SimulatedCluster cluster, String database, String prefix) {
        this.round = round;
        this.cluster = cluster;
        this.database = database;
        this.prefix = prefix;
    }

    /** @param isAlone whether no other client writes, so that a restore may cover all tables */
    void play(boolean isAlone, Random random) throws IOException {
        try {
            set(null, "untouched", 0);
            String good = idOf(set(null, "value", 1));
            Map<String, String> wanted = new TreeMap<>(rows);
            if (random.nextBoolean()) {
                within(ANSWER_LIMIT_MS, round.convert(cluster.clients(database)));
            }
            String mistake = idOf(set(null, "value", 2));
            round.heal();
            Node node = Round.pick(membersBut(null), random);
            int held = cluster.network.heldCount();
            boolean isCutOff = inject(node, Round.pick(List.of(Fault.NONE, Fault.LAG, Fault.CUT_OFF, Fault.CUT_OFF), random), random);
            boolean undoes = random.nextInt(3) == 0;
            if (random.nextBoolean() && hasMajorityWithout(node)) {
                set(node, "second mistake", 2);
                wanted.putAll(undoes ? Map.of(prefix + "second mistake", "2") : Map.of());
            }
            String command = undoes ? "undo " + mistake : "restore --to=" + good + (isAlone ? "" : " --table=setting");
            JsonRpcClient.Reply reply = run(node, command + " --yes --db=" + database, random.nextBoolean());
            boolean isOverwritten = reply == null && random.nextBoolean() && hasMajorityWithout(node);
            if (isOverwritten) {
                set(node, "value", 3);
            }
            cluster.network.heal();
            cluster.network.releaseAllBut(held);
            round.heal();
            Waiting.pause(PATIENCE_MS);
            check(command + " on " + node, reply, isCutOff, wanted);
        } catch (IOException | UncheckedIOException e) {
            cluster.trace.add("-- the operator can conclude nothing: " + e);
        }
    }

    /** Returns whether the node can commit nothing. */
    private boolean inject(Node node, Fault fault, Random random) throws IOException {
        switch (fault) {
            case NONE -> { }
            case LAG -> cluster.network.lag(SimulatedNetwork.Fault.DELAY, node.address(database));
            case CUT_OFF -> cluster.network.isolate(node.name, random.nextBoolean() ? SimulatedNetwork.Fault.DROP : SimulatedNetwork.Fault.HOLD);
        }
        return fault == Fault.CUT_OFF && !cluster.isMajority(database, List.of(node));
    }

    private boolean hasMajorityWithout(Node node) throws IOException {
        return cluster.isMajority(database, cluster.members(database).stream().filter(other -> other != node).toList());
    }

    /** Never empty. */
    private List<Node> membersBut(Node node) throws IOException {
        List<Node> members = cluster.members(database).stream().filter(other -> other != node).toList();
        if (members.isEmpty()) {
            throw new IOException("no member is left");
        }
        return members;
    }

    /** Returns null if the operator abandons the command. One who does not heals the network, and waits longer. */
    private JsonRpcClient.Reply run(Node node, String command, boolean abandons) throws IOException {
        cluster.trace.add("-- " + node + " runs " + command);
        JsonRpcClient.Reply reply;
        try (JsonRpcClient control = node.control()) {
            CompletableFuture<JsonRpcClient.Reply> answer = CompletableFuture.supplyAsync(() -> call(control, command), cluster.threads);
            reply = within(PATIENCE_MS, answer);
            if (reply == null && !abandons) {
                cluster.network.heal();
                reply = within(ANSWER_LIMIT_MS, answer);
                if (reply == null) {
                    throw new IOException("the command takes too long");
                }
            }
        }
        cluster.trace.add("-- the command " + (reply == null ? "is abandoned" : "returns " + reply));
        // The server needs a moment to notice the end of the connection.
        Waiting.pause(reply == null ? PATIENCE_MS : 0);
        return reply;
    }

    /** Null if the connection ends first. */
    private static JsonRpcClient.Reply call(JsonRpcClient control, String command) {
        List<String> words = List.of(command.split(" "));
        return control.replyUnlessClosed(control.request("understudy/" + words.getFirst(), Json.MAPPER.valueToTree(words.subList(1, words.size()))));
    }

    /** Null if it takes longer, or fails. */
    private static <T> T within(int limitMs, CompletableFuture<T> result) {
        return result.exceptionally(_ -> null).completeOnTimeout(null, limitMs, TimeUnit.MILLISECONDS).join();
    }

    private void check(String command, JsonRpcClient.Reply reply, boolean isCutOff, Map<String, String> wanted) throws IOException {
        Map<String, String> found = read();
        if (reply == null) {
            // A command that could reach a majority may have committed before its end, but not after a later write.
            boolean isOverwritten = rows.get(prefix + "value").equals("3");
            boolean isLegal = found.equals(rows) || !isCutOff && (isOverwritten ? "3".equals(found.get(prefix + "value")) : found.equals(wanted));
            cluster.trace.require(isLegal, () -> "COMMANDS: " + command + " was abandoned, and changed " + rows + " to " + found);
        } else if (reply.error() == null) {
            cluster.trace.require(found.equals(wanted), () -> "COMMANDS: " + command + " succeeded, and left " + found + " in place of " + wanted);
        } else {
            cluster.trace.require(found.equals(rows) || found.equals(wanted) && reply.error().asText().contains("not known"),
                    () -> "COMMANDS: " + command + " failed with " + reply.error() + ", and changed " + rows + " to " + found);
        }
    }

    /**
     * Returns the comment of the transaction.
     *
     * @param avoided a node that must not get the write; or null
     */
    private String set(Node avoided, String row, int value) throws IOException {
        Node node = membersBut(avoided).getFirst();
        String name = prefix + row;
        String comment = name + " becomes " + value;
        String change = rows.containsKey(name) ? "'update','where':[['name','==','" + name + "']]" : "'insert'";
        String write = "'%s',{'op':%s,'table':'setting','row':{'name':'%s','n':%d}},{'op':'comment','comment':'%s'}"
                .formatted(database, change, name, value, comment);
        if (within(ANSWER_LIMIT_MS, cluster.clients(database).play(node, client -> Clients.result(Clients.call(client, "transact", write))
                .findValue("error") == null ? Clients.Outcome.ACKNOWLEDGED : Clients.Outcome.REFUSED)) != Clients.Outcome.ACKNOWLEDGED) {
            throw new IOException(comment + " is not acknowledged");
        }
        rows.put(name, Integer.toString(value));
        return comment;
    }

    private String idOf(String comment) throws IOException {
        try (JsonRpcClient control = membersBut(null).getFirst().control()) {
            String log = Clients.result(Clients.call(control, "understudy/log", "'--table=setting','--limit=1','--db=" + database + "'")).asText();
            Matcher id = ID.matcher(log);
            if (!log.contains(comment) || !id.find()) {
                throw new IOException("the archive lacks the transaction: " + log);
            }
            return id.group(1);
        }
    }

    /** Reads in a write, so that the result is current. */
    private Map<String, String> read() throws IOException {
        try (JsonRpcClient client = membersBut(null).getFirst().connect()) {
            Map<String, String> found = new TreeMap<>();
            for (JsonNode row : Clients.result(Clients.call(client, "transact", "'" + database
                    + "',{'op':'select','table':'setting','where':[]},{'op':'insert','table':'section','row':{}}")).get(0).get("rows")) {
                found.put(row.get("name").asText(), row.get("n").toString());
            }
            found.keySet().removeIf(name -> !name.startsWith(prefix));
            return found;
        }
    }
}
