package dev.understudy.endtoend.packages;

import static org.junit.jupiter.api.Assertions.fail;

import dev.understudy.support.pair.Disk;
import dev.understudy.support.pair.Shell;
import dev.understudy.support.pair.Waiting;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Does what a page of the manual says, on the machines that it speaks of, which are on one network and know each other's names. */
final class Readers implements AutoCloseable {
    private static final Map<String, String> ADDRESSES = Map.of("nb1", "192.0.2.1", "nb2", "192.0.2.2", "nb3", "192.0.2.3", "witness", "192.0.2.9",
            "control", "192.0.2.10", "hv1", "192.0.2.101");
    private static final int STATUS_ATTEMPTS = 60;
    private static final long STATUS_PAUSE_MS = 500;
    private static final long DISK_SIZE_MIB = 4_096;
    /** Mounts the block device with the given numbers, and keeps there all changes to programs, configuration and data. */
    private static final String MOUNT_DISK = """
            mknod /dev/persistent b %s && mkdir /disk && mount /dev/persistent /disk && (for top in etc usr var; do
                mkdir -p /disk/$top /disk/$top.work && mount -t overlay overlay -o lowerdir=/$top,upperdir=/disk/$top,workdir=/disk/$top.work /$top || exit
            done)""";

    private final Path packages;
    private final Map<String, String> environment;
    private final Map<String, Machine> machines = new LinkedHashMap<>();
    private final Map<String, Disk> disks = new LinkedHashMap<>();
    /** A process that does nothing, in whose network namespace the switch is. */
    private final Process cabinet;
    private final Thread end = new Thread(this::stop);

    /** Each machine is made with this environment, and has the directory as /packages. */
    Readers(Path packages, Map<String, String> environment) throws IOException {
        this.packages = packages;
        this.environment = environment;
        Runtime.getRuntime().addShutdownHook(end);
        cabinet = new ProcessBuilder("unshare", "--net", "sh", "-c", "ip link add switch type bridge && ip link set switch up && echo && exec sleep infinity")
                .redirectError(ProcessBuilder.Redirect.INHERIT).start();
        cabinet.getInputStream().read();
    }

    /** Types the commands, one after the other; fails at the first whose end is not the one that the page speaks of. */
    void follow(List<Command> commands) throws IOException {
        for (Command command : commands) {
            Machine machine = machine(command.host());
            Machine.Answer answer = machine.type(command.text());
            for (int i = 0; i < STATUS_ATTEMPTS && !command.isDone(answer) && mayRetry(command, answer); i++) {
                Waiting.pause(STATUS_PAUSE_MS);
                answer = machine.type(command.text());
            }
            if (!command.isDone(answer)) {
                fail("%s: %s# %s%nprints, with status %d:%n%s".formatted(command.place(), command.host(), command.text(), answer.status(), answer.said()));
            }
        }
    }

    /** Health takes a moment to settle, and OVN's tools give up on a TLS handshake that is slow on a busy machine. */
    private static boolean mayRetry(Command command, Machine.Answer answer) {
        return command.text().matches("(?s)understudy (status|check).*") || answer.said().matches("(?s).*ssl:\\S+ database connection failed.*");
    }

    /** Gives a host a disk in this directory, so that its files survive reboots. Call before the host's first boot. */
    void addDisk(String name, Path directory) throws IOException {
        disks.put(name, new Disk(directory, DISK_SIZE_MIB));
    }

    /** Returns a host's machine, and boots it if it is off. */
    Machine machine(String name) throws IOException {
        if (!machines.containsKey(name)) {
            boot(name);
        }
        return machines.get(name);
    }

    /** Boots a host. If it has a disk, waits for systemd to start the services that are enabled there. */
    void boot(String name) throws IOException {
        Machine machine = new Machine(name, packages, environment);
        machines.put(name, machine);
        connect(name, machine);
        machine.run("mkdir /downloads && cd /downloads && ln -s /packages/* .");
        if (disks.containsKey(name)) {
            String device = Shell.run("mountpoint", "--fs-devno", disks.get(name).directory().toString());
            machine.run(MOUNT_DISK.formatted(device.strip().replace(':', ' ')));
            machine.run("systemctl daemon-reload && systemctl start sysinit.target && systemctl start multi-user.target");
        }
    }

    private void connect(String name, Machine machine) throws IOException {
        String address = ADDRESSES.get(name);
        // The other hosts' ARP caches stay valid across a reboot.
        String mac = "02:00:00:00:00:%02x".formatted(Integer.parseInt(address.substring(address.lastIndexOf('.') + 1)));
        inCabinet("link", "add", name, "type", "veth", "peer", "name", "eth0", "address", mac, "netns", Long.toString(machine.init()));
        inCabinet("link", "set", name, "up", "master", "switch");
        List<String> steps = new ArrayList<>(List.of("ip address add " + address + "/24 dev eth0", "ip link set lo up", "ip link set eth0 up",
                "rm -f /etc/resolv.conf", "echo nameserver 127.0.0.1 > /etc/resolv.conf", "echo 127.0.0.1 localhost > /etc/hosts"));
        ADDRESSES.forEach((host, known) -> steps.add("echo " + known + " " + host + " >> /etc/hosts"));
        machine.run(String.join(" && ", steps));
    }

    /** Shuts hosts down cleanly, one after the other. */
    void shutDown(List<String> names) throws IOException {
        for (String name : names) {
            // Holding the network namespace open keeps the kernel from deleting the link at a time of its own.
            try (InputStream _ = Files.newInputStream(Path.of("/proc/" + machines.get(name).init() + "/ns/net"))) {
                machines.get(name).shutDown();
                machines.remove(name).close();
                inCabinet("link", "delete", name);
            }
        }
    }

    /** Cuts the power of hosts with disks. They lose unsynced data, and their peers see no connection close. */
    void cutPower(List<String> names) throws IOException {
        for (String name : names) {
            inCabinet("link", "delete", name);
        }
        for (String name : names) {
            disks.get(name).cutPower();
        }
        for (String name : names) {
            machines.remove(name).close();
            disks.get(name).restorePower();
        }
    }

    /** Destroys a host that has no disk. Its peers see no connection close, and its next boot is that of a new machine. */
    void destroy(String name) throws IOException {
        inCabinet("link", "delete", name);
        machines.remove(name).close();
    }

    boolean isUp(String name) {
        return machines.containsKey(name);
    }

    private void inCabinet(String... words) throws IOException {
        List<String> command = new ArrayList<>(List.of("nsenter", "--net", "--target", Long.toString(cabinet.pid()), "ip"));
        command.addAll(List.of(words));
        Shell.run(command);
    }

    private void stop() {
        machines.values().forEach(Machine::close);
        cabinet.destroyForcibly();
        try {
            for (Disk disk : disks.values()) {
                disk.close();
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() {
        Runtime.getRuntime().removeShutdownHook(end);
        stop();
    }
}
