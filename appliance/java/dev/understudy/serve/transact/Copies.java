package dev.understudy.serve.transact;

import dev.understudy.net.wire.JsonRpcMessage;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** The other servers with which one database compares its contents. Thread-safe. */
public interface Copies {
    /** Carries a JSON object to another server's verifier, and its answer back. */
    interface Channel {
        /** Does not block. The result fails, with a reason for operators, if that server cannot answer. */
        CompletableFuture<byte[]> ask(byte[] question);
    }

    /** The server that a recorder follows, and that decides on its writes. */
    interface Source {
        /** Sends a "transact" request. Does not block. The result fails if the connection is missing or lost. */
        CompletableFuture<JsonRpcMessage> transact(byte[] params);
    }

    /** Null unless this copy is a recorder's. */
    default Source recordedSource() {
        return null;
    }

    /** Whether these contents only stand in until a download has ended, so that the database may never have had them. */
    default boolean isProvisional(ServedDatabase database) {
        return false;
    }

    /** By the names that operators know. */
    Map<String, Channel> others();

    /** The servers that should have a copy, and are not among the {@link #others}. */
    default List<String> absent() {
        return List.of();
    }

    /** The active server's name, or a relay's source, for an operator who has to go there; empty if it is not known. */
    default Optional<String> active() {
        return Optional.empty();
    }

    /** Whether this copy is wrong whenever it differs from another one. Otherwise that takes a majority. */
    default boolean isCache() {
        return false;
    }

    /**
     * Completes when this copy shows every write that any server had acknowledged before the call. It may fail, with a reason for operators, or never complete.
     *
     * @param reserveMs as for {@link Execution#whenDecided}, on the server that decides on writes
     */
    default CompletableFuture<Void> catchUp(ServedDatabase database, long reserveMs) {
        return database.model().execution().whenDecided(reserveMs);
    }

    /** This copy is wrong. The server stops counting on it, and takes a fresh one if it may. Does not block. */
    void discard(String reason);
}
