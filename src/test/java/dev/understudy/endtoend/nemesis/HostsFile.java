package dev.understudy.endtoend.nemesis;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.stream.Collectors;

/** Each node resolves names from a file of its own, which the JVM reads for every lookup. No query reaches a name server. */
final class HostsFile {
    private static final String DOMAIN = ".test";
    /** No host has this number in its network. */
    private static final String VACANT_HOST = "99";

    /** How name resolution fails on a node. */
    enum Defect { ALL_UNKNOWN, OTHERS_UNKNOWN, ONE_UNKNOWN, ONE_STALE }

    private HostsFile() {
    }

    static String name(Node node) {
        return node + DOMAIN;
    }

    static String entries(List<? extends Node> nodes) {
        return nodes.stream().map(node -> node.memberAddress() + " " + name(node) + "\n").collect(Collectors.joining());
    }

    /** Lets each of these nodes resolve all of them. */
    static void publish(List<? extends Node> nodes) throws IOException {
        String machine = Files.readString(Path.of("/proc/sys/kernel/hostname")).strip();
        for (Node node : nodes) {
            write(node, "127.0.0.1 localhost " + machine + " " + node + "\n" + entries(nodes));
        }
    }

    /**
     * Breaks a node's file, and returns the repair.
     *
     * @param other the node whose name is affected if the defect concerns only one
     */
    static Work inflict(Defect defect, Node node, Node other) throws IOException {
        String intact = Files.readString(node.hostsFile());
        String local = intact.substring(0, intact.indexOf('\n') + 1);
        String entry = entries(List.of(other));
        write(node, switch (defect) {
            case ALL_UNKNOWN -> local;
            case OTHERS_UNKNOWN -> local + entries(List.of(node));
            case ONE_UNKNOWN -> intact.replace(entry, "");
            case ONE_STALE -> intact.replace(entry, entry.replaceFirst("\\d+ ", VACANT_HOST + " "));
        });
        return () -> write(node, intact);
    }

    private static void write(Node node, String text) throws IOException {
        Files.move(Files.writeString(Path.of(node.hostsFile() + ".new"), text), node.hostsFile(), StandardCopyOption.ATOMIC_MOVE);
    }
}
