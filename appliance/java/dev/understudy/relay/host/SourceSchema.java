package dev.understudy.relay.host;

import dev.understudy.data.engine.ClientIdentity;
import dev.understudy.data.json.JsonReader;
import dev.understudy.data.json.JsonText;
import dev.understudy.data.json.JsonWriter;
import dev.understudy.data.schema.DatabaseSchema;
import dev.understudy.data.schema.ErrorTag;
import dev.understudy.data.schema.OvsdbException;
import dev.understudy.net.socket.MalformedRemoteException;
import dev.understudy.net.socket.Remote;
import dev.understudy.net.socket.RemoteList;
import dev.understudy.net.wire.CloseReason;
import dev.understudy.net.wire.Connection;
import dev.understudy.net.wire.ConnectionHandler;
import dev.understudy.net.wire.JsonRpcMessage;
import dev.understudy.relay.replication.SourceMessages;
import dev.understudy.serve.configuration.AdministrationException;
import dev.understudy.serve.configuration.SourceSettings;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/** Fetches the schema for a recorder that has no database file yet, from the first of its servers that has one. */
public final class SourceSchema implements ConnectionHandler {
    private static final int LIMIT_SECONDS = 15;
    /** Open vSwitch's database for the settings of one member of a cluster. */
    private static final String LOCAL_CONFIG = "Local_Config";

    private final String preferred;
    private final SourceCalls calls = new SourceCalls(new AtomicLong()::incrementAndGet);
    private final CompletableFuture<DatabaseSchema> schema = new CompletableFuture<>();
    /** Why the last server that was reached was of no use; or null. */
    private volatile String refusal;

    private SourceSchema(String preferred) {
        this.preferred = preferred;
    }

    /**
     * Blocks.
     *
     * @param file its name, without ".db", chooses among several databases
     * @throws AdministrationException if no server answers in time, or the database cannot be chosen
     */
    public static DatabaseSchema fetch(SourceLink.Network network, SourceSettings source, Path file) {
        SourceSchema request = new SourceSchema(file.getFileName().toString().replaceFirst("\\.db$", ""));
        List<Remote> remotes = new ArrayList<>();
        String failure = file + " does not exist yet, and its schema cannot be fetched from " + source.target() + ": ";
        try {
            for (String text : RemoteList.of(source.target()).remotes()) {
                remotes.add(Remote.parse(text, network.runDirectory()));
            }
        } catch (MalformedRemoteException e) {
            throw new AdministrationException(failure + e.getMessage(), e);
        }
        SourceContact contact = SourceContact.open(network, remotes, source.forBackup(), request::connected);
        try {
            return request.schema.orTimeout(LIMIT_SECONDS, TimeUnit.SECONDS).join();
        } catch (CompletionException e) {
            throw new AdministrationException(failure + (e.getCause() instanceof AdministrationException cause ? cause.getMessage()
                    : request.refusal != null ? request.refusal : Objects.requireNonNullElse(contact.obstacle(), "no response")), e);
        } finally {
            contact.close(CloseReason.local("the schema request has ended"));
        }
    }

    private ConnectionHandler connected(Connection made) {
        if (made.serverProof().isStranger()) {
            leave(made, SourceLink.describeStranger(made));
            return SourceLink.NOBODY;
        }
        calls.setSource(made);
        call("list_dbs").thenApply(names -> choose(SourceMessages.names(names)))
                .thenCompose(name -> call("get_schema", name).thenApply(text -> SourceMessages.schema(JsonText.canonical(text), name)))
                .whenComplete((read, failure) -> {
                    if (failure == null) {
                        schema.complete(read);
                    } else if (failure.getCause() instanceof AdministrationException ambiguity) {
                        schema.completeExceptionally(ambiguity);
                    } else {
                        leave(made, failure.getCause().getMessage());
                    }
                });
        return this;
    }

    private void leave(Connection made, String why) {
        refusal = made.name() + ": " + ClientIdentity.printable(String.valueOf(why));
        made.close(CloseReason.local("it has no schema to offer"));
    }

    private CompletableFuture<JsonReader> call(String method, String... arguments) {
        JsonWriter params = new JsonWriter().beginArray();
        List.of(arguments).forEach(params::value);
        return calls.call(method, params.endArray().toByteArray()).thenApply(reply -> {
            if (!reply.hasResult()) {
                throw new OvsdbException(ErrorTag.OVSDB_ERROR, new String(JsonText.canonical(reply.error()), StandardCharsets.UTF_8));
            }
            return reply.result();
        });
    }

    private String choose(Set<String> all) {
        List<String> names = all.stream().filter(name -> !name.startsWith("_") && (!name.equals(LOCAL_CONFIG) || name.equalsIgnoreCase(preferred)))
                .sorted().toList();
        if (names.isEmpty()) {
            throw new OvsdbException(ErrorTag.OVSDB_ERROR, "the server has no database");
        }
        return names.stream().filter(name -> names.size() == 1 || name.equalsIgnoreCase(preferred)).findFirst()
                .orElseThrow(() -> new AdministrationException(ClientIdentity.printable("the server has several databases (" + String.join(", ", names)
                        + "); name the instance or the file after the one to record, as in " + names.getFirst() + ".db")));
    }

    @Override
    public void onMessage(Connection from, JsonRpcMessage message) {
        if (message.kind() == JsonRpcMessage.Kind.REPLY || message.kind() == JsonRpcMessage.Kind.ERROR) {
            calls.answered(SourceMessages.idOf(message), message);
        }
    }

    @Override
    public void onClosed(Connection from, CloseReason reason) {
        calls.setSource(null);
    }
}
