package dev.understudy.endtoend.nemesis;

import dev.understudy.endtoend.pacemaker.Lab;
import dev.understudy.endtoend.pacemaker.View;
import dev.understudy.support.pair.SickDisk;
import dev.understudy.support.pair.Trouble;
import dev.understudy.support.pair.Waiting;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/** A node of a Pacemaker lab. Pacemaker and the resource agent start and stop its server. */
final class PacemakerNode implements Node {
    private static final String RUN_DIRECTORY = "/run/resource-agents/understudy-server/";
    private static final String NETWORK = "10.231.0.";
    private static final int PORT = 6641;
    private static final Duration STOP_LIMIT = Duration.ofSeconds(90);

    private final Lab lab;
    private final int number;
    private final SickDisk disk;
    private volatile boolean isOff;
    private volatile boolean isHeldDown;
    private volatile boolean isBooting;

    /** @param number 1 or 2 */
    PacemakerNode(Lab lab, int number) {
        this.lab = lab;
        this.number = number;
        disk = lab.disk(toString());
    }

    @Override
    public InetSocketAddress address() {
        return new InetSocketAddress(memberAddress(), PORT);
    }

    @Override
    public String memberAddress() {
        return NETWORK + number;
    }

    @Override
    public Path hostsFile() {
        return lab.directory().resolve(this + "/hosts");
    }

    /** The agent's default. The lab's corosync does not use the key. */
    @Override
    public Path secretFile() throws IOException {
        return inRoot("/etc/corosync/authkey");
    }

    @Override
    public Path database() throws IOException {
        return inRoot("/var/lib/understudy/nemesis.db");
    }

    private Path inRoot(String path) throws IOException {
        return Path.of(lab.run("root", toString()).strip() + path);
    }

    @Override
    public SickDisk disk() {
        return disk;
    }

    @Override
    public String control(Duration limit, String... command) throws IOException {
        return on(Stream.concat(Stream.of("/usr/bin/ovs-appctl", "--timeout=" + limit.toSeconds(), "-t", RUN_DIRECTORY + "control"),
                Stream.of(command)).toList());
    }

    private String on(List<String> command) throws IOException {
        return lab.on(toString(), command.toArray(String[]::new));
    }

    /** The agent may stop or restart the server at any time, and kills one that does not answer. */
    @Override
    public boolean isServing() {
        return false;
    }

    private boolean hasProcess() throws IOException {
        return Files.exists(inRoot(RUN_DIRECTORY + "pid"));
    }

    private void signal(String signal) {
        try {
            lab.run("kill-process", toString(), RUN_DIRECTORY + "pid", signal);
        } catch (IOException e) {
            // The action or Pacemaker has already stopped the server or the node.
        }
    }

    @Override
    public void kill() {
        signal("KILL");
    }

    @Override
    public void terminate() {
        signal("TERM");
    }

    @Override
    public synchronized void takeDown() throws IOException {
        isHeldDown = true;
        lab.run("standby", toString());
        Waiting.until(STOP_LIMIT, () -> !hasProcess(), () -> "the server of " + this + " stops");
    }

    @Override
    public void shutDown() throws IOException {
        takeDown();
    }

    /** Has Pacemaker stop the server and start it again. */
    synchronized void restart() throws IOException {
        boolean wasHeldDown = isHeldDown;
        try {
            takeDown();
        } catch (Trouble e) {
            throw new IOException(e.getMessage(), e);
        } finally {
            isHeldDown = wasHeldDown;
        }
        if (!wasHeldDown) {
            lab.run("online", toString());
        }
    }

    @Override
    public void cutPower() throws IOException {
        isOff = true;
        lab.run("crash", toString());
        disk.forget();
    }

    @Override
    public void revive() throws IOException {
        if (isOff) {
            lab.run("boot", toString());
            isBooting = true;
        } else if (isHeldDown) {
            lab.run("online", toString());
        }
        isOff = false;
        isHeldDown = false;
    }

    /** After a power cut, the other node can still show this one as online from before, and fence it later. Only this node's own view counts then. */
    boolean isBooting() {
        try {
            isBooting = isBooting && !View.of(on(List.of("crm_mon", "--output-as=xml"))).online().contains(toString());
            return isBooting;
        } catch (IOException notRunningYet) {
            return true;
        }
    }

    @Override
    public void pause() {
        signal("STOP");
    }

    @Override
    public void resume() {
        signal("CONT");
    }

    @Override
    public void partition(Direction direction) throws IOException {
        on(PacketFilter.drop(direction, NETWORK + (number == 1 ? 2 : 1)));
    }

    @Override
    public void reconnect() {
        try {
            on(PacketFilter.clear());
        } catch (IOException e) {
            // The node was fenced, and boots without the filter.
        }
    }

    @Override
    public String toString() {
        return "n" + number;
    }
}
