package dev.understudy.server.metrics;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributes;
import java.util.List;

/**
 * What is known of the machine, and does not change.
 *
 * @param systemId the id that Open vSwitch has given the host, or else its name
 * @param distribution and its version
 * @param user and group of this process
 */
public record HostFacts(String systemId, String name, String distribution, String version, String user, String group) {
    private static final Path SYSTEM_ID = Path.of("/etc/openvswitch/system-id.conf");

    public static HostFacts find() {
        String name = read(Path.of("/proc/sys/kernel/hostname"));
        String id = read(SYSTEM_ID);
        List<String> release = read(Path.of("/etc/os-release")).lines().toList();
        String user = "";
        String group = "";
        try {
            PosixFileAttributes process = Files.readAttributes(Path.of("/proc/self"), PosixFileAttributes.class);
            user = process.owner().getName();
            group = process.group().getName();
        } catch (IOException e) {
            // Not told, then.
        }
        return new HostFacts(id.isEmpty() ? name : id, name, value(release, "ID"), value(release, "VERSION_ID"), user, group);
    }

    private static String read(Path file) {
        try {
            return Files.readString(file).strip();
        } catch (IOException e) {
            return "";
        }
    }

    private static String value(List<String> lines, String name) {
        return lines.stream().filter(line -> line.startsWith(name + "=")).findFirst()
                .map(line -> line.substring(name.length() + 1).replace("\"", "")).orElse("");
    }
}
