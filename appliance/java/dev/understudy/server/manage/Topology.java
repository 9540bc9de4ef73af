package dev.understudy.server.manage;

import dev.understudy.data.json.JsonRecords;
import dev.understudy.serve.role.DatabaseStatus;
import dev.understudy.serve.role.Epoch;
import dev.understudy.serve.role.RoleStatus;
import dev.understudy.serve.role.ServerId;
import dev.understudy.serve.transact.Copies;
import dev.understudy.serve.transact.Siblings;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * The servers of one database as this server sees them at one moment, and the routes to them.
 *
 * @param addresses of a cluster's members, by name; empty for a pair
 * @param siblings null unless the database belongs to a pair, group or cluster
 */
record Topology(DatabaseStatus status, String self, Map<String, String> addresses, Siblings siblings) {
    private static final int ANSWER_LIMIT_MS = 3_000;

    String database() {
        return status.database();
    }

    boolean isCluster() {
        return status.member() != null;
    }

    boolean leads() {
        return status.roleStatus().isActive();
    }

    /** The active server or leader; empty if none is known. */
    Optional<String> leader() {
        ServerId active = status.roleStatus().epoch().active();
        return leads() ? Optional.of(self)
                : Optional.of(active).filter(id -> !id.equals(Epoch.NONE.active())).map(ServerId::name).filter(id -> !id.equals(self));
    }

    /** Includes this server, and partners that are down. */
    SortedSet<String> names() {
        RoleStatus role = status.roleStatus();
        SortedSet<String> names = new TreeSet<>();
        names.add(self);
        leader().ifPresent(names::add);
        status.peers().forEach(peer -> names.add(peer.id().name()));
        role.partners().forEach(partner -> names.add(partner.name()));
        return names;
    }

    String label(String server) {
        return label(server, addresses.get(server));
    }

    /** A cluster's member is known by the beginning of its id, which does not tell the operator where it runs. */
    static String label(String server, String address) {
        return address == null ? server : host(address) + " (" + server + ")";
    }

    /** A cluster's member can also be named by its whole id, its address or its host. */
    static boolean isNamed(String word, String server, String address) {
        return word.equals(server) || address != null
                && (word.equals(address) || word.equals(host(address)) || word.startsWith(server) && word.matches("[0-9a-f]{8}(-[0-9a-f-]{27})?"));
    }

    private static String host(String address) {
        return address.replaceFirst("^(?:tcp|ssl):\\[?(.*?)]?:\\d*$", "$1");
    }

    boolean isConnected(String server) {
        return channel(server) != null;
    }

    private Copies.Channel channel(String server) {
        return siblings == null ? null : siblings.channels().get(addresses.getOrDefault(server, server));
    }

    /** Sends a request to another server, directly or through the server that this one follows. Does not block. */
    CompletableFuture<Answer> send(Request request) {
        ServerId source = status.roleStatus().source();
        String hop = isConnected(request.to()) || request.relayed() || source == null ? request.to() : source.name();
        Copies.Channel channel = channel(hop);
        if (channel == null) {
            return CompletableFuture.failedFuture(new IOException("not connected"));
        }
        return channel.ask(request.encode()).thenApplyAsync(text -> JsonRecords.read(text, Answer.class), Management.THREADS)
                .orTimeout(ANSWER_LIMIT_MS, TimeUnit.MILLISECONDS);
    }
}
