package dev.understudy.bench;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** One simulated client of the southbound database. It connects as Open vSwitch's client library does, and remembers its last transaction id. */
final class FleetClient {
    static final String NO_ID = new UUID(0, 0).toString();
    private static final String MONITOR = "['monid','OVN_Southbound']";
    private static final String BEFORE_ID = "\"OVN_Southbound\"],\"";
    private static final String BEFORE_TIMESTAMP = "\"timestamp\":";
    private static final Pattern MONITOR_REPLY = Pattern.compile("\"result\":\\[(true|false),\"([-0-9a-f]{36})\"");
    private static final Pattern FAILURE = Pattern.compile("\"error\":[\"{]");

    private final Fleet fleet;
    private final int hypervisor;
    private final Supplier<String> requests;
    private FleetLink link;
    private MessageHeads heads;
    private String lastId = NO_ID;
    /** The requests of {@link ControllerRequests#coldStart}, until all are answered. A client that loses its connection before then repeats them all. */
    private List<String> coldStart = List.of();
    private int coldStartStep;
    private boolean isCurrent;
    private int unanswered;
    private int serial;
    private int attempts;
    /** The id of the last condition change, until it is answered; else 0. */
    private int unansweredChange;
    /** All that has arrived on each connection, for a client whose replica is checked; else null. */
    private List<ByteArrayOutputStream> streams;

    /**
     * Makes a client that is not connected yet.
     *
     * @param hypervisor negative for a client on the server's host
     * @param requests what it monitors at the moment
     */
    FleetClient(Fleet fleet, int hypervisor, Supplier<String> requests) {
        this.fleet = fleet;
        this.hypervisor = hypervisor;
        this.requests = requests;
    }

    int hypervisor() {
        return hypervisor;
    }

    int countAttempt() {
        return attempts++;
    }

    String requests() {
        return requests.get();
    }

    void startFrom(String id) {
        lastId = id;
    }

    void startCold(List<String> steps) {
        coldStart = steps;
    }

    void record() {
        streams = new ArrayList<>();
    }

    List<ByteArrayOutputStream> streams() {
        return streams;
    }

    boolean isCurrent() {
        return isCurrent;
    }

    int unanswered() {
        return unanswered;
    }

    void connect(FleetLink next) {
        link = next;
        heads = new MessageHeads();
        if (streams != null) {
            streams.add(new ByteArrayOutputStream());
        }
        call("get_schema", "['_Server']");
        call("monitor_cond", "['_Server',['monid','_Server'],{'Database':[{'columns':['name','model','connected','leader','schema','cid','index']}]}]");
        coldStartStep = 0;
        String first = coldStart.isEmpty() ? requests() : coldStart.getFirst();
        call("monitor_cond_since", "['OVN_Southbound'," + MONITOR + "," + first + ",'" + (coldStart.isEmpty() ? lastId : NO_ID) + "']");
    }

    void disconnect() {
        if (link != null) {
            link.close();
        }
        if (isCurrent && unansweredChange != 0) {
            // Like Open vSwitch's library, it cannot tell which conditions its last id belongs to.
            lastId = NO_ID;
        }
        unansweredChange = 0;
        link = null;
        isCurrent = false;
        unanswered = 0;
    }

    void transact(String operations) {
        call("transact", "['OVN_Southbound'," + operations + "]");
    }

    void changeConditions(String changes) {
        call("monitor_cond_change", "[" + MONITOR + "," + MONITOR + "," + changes + "]");
        unansweredChange = serial;
    }

    private void call(String method, String params) {
        unanswered++;
        link.send("{'id':" + ++serial + ",'method':'" + method + "','params':" + params + "}");
    }

    void serve() throws IOException {
        List<String> arrived = new ArrayList<>(1);
        link.serve((bytes, length) -> {
            fleet.received(length);
            if (streams != null) {
                streams.getLast().write(bytes, 0, length);
            }
            heads.accept(bytes, length, arrived::add);
        });
        for (String head : arrived) {
            if (head.contains("\"update3\"")) {
                updated(head);
            } else if (head.contains("\"method\":\"echo\"")) {
                link.send("{'id':'echo','result':[],'error':null}");
            } else if (!head.contains("\"method\":")) {
                answered(head);
            }
        }
    }

    private void updated(String head) throws IOException {
        int id = head.indexOf(BEFORE_ID) + BEFORE_ID.length();
        lastId = head.substring(id, id + NO_ID.length());
        int from = head.indexOf(BEFORE_TIMESTAMP, id) + BEFORE_TIMESTAMP.length();
        int to = from < BEFORE_TIMESTAMP.length() ? -1 : head.indexOf('}', from);
        if (to > 0 && head.startsWith("\"modify\":{", from - BEFORE_TIMESTAMP.length() - "\"modify\":{".length())) {
            fleet.delivered(Long.parseLong(head, from, to, 10));
        }
        if (head.contains("\"SB_Global\":") && isCurrent) {
            fleet.sawGlobalChange(this);
        }
    }

    private void answered(String head) throws IOException {
        unanswered--;
        boolean answersChange = unansweredChange != 0 && head.matches("(?s).*\"id\":" + unansweredChange + "[,}].*");
        if (FAILURE.matcher(head).find()) {
            fleet.refused(head);
            // A refused condition change stays unanswered, so the client downloads again.
            if (!isCurrent || answersChange) {
                throw new IOException(head);
            }
        } else if (head.contains("\"count\":")) {
            fleet.written();
        }
        if (answersChange) {
            unansweredChange = 0;
        }
        Matcher reply = MONITOR_REPLY.matcher(head);
        if (!isCurrent && reply.find()) {
            if (lastId.equals(NO_ID)) {
                fleet.requestedDownload();
            }
            lastId = reply.group(2);
            call("set_db_change_aware", "[true]");
            advance(reply.group(1).equals("true"));
        } else if (!isCurrent && coldStartStep > 0 && unanswered == 0) {
            advance(false);
        }
    }

    /** Call it on the reply to a monitor request. The rows of a condition change arrive before its reply. */
    private void advance(boolean hasResumed) {
        if (++coldStartStep < coldStart.size()) {
            changeConditions(coldStart.get(coldStartStep));
        } else {
            coldStart = List.of();
            isCurrent = true;
            fleet.becameCurrent(this, hasResumed);
        }
    }
}
