package dev.understudy.pair.host;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.understudy.pair.protocol.CopyEvents;
import dev.understudy.serve.role.ServerId;
import dev.understudy.server.assembly.TestServer;
import dev.understudy.store.record.HashChain;
import dev.understudy.store.record.LogRecord;
import dev.understudy.store.record.Position;
import dev.understudy.support.Json;
import dev.understudy.support.JsonRpcClient;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/** A server, its copy, and what the copy told. */
final class CopyOnStage implements CopyEvents, AutoCloseable {
    final TestServer server;
    final Path file;
    final ServedCopy copy;
    final JsonRpcClient client;
    final BlockingQueue<String> told = new LinkedBlockingQueue<>();
    /** Whether what is written is released at once, as with the policy "async". */
    volatile boolean releases;

    CopyOnStage(TestServer server, Path file) {
        this(server, file, true);
    }

    /** @param listens whether the copy tells this, rather than the server's own participation */
    CopyOnStage(TestServer server, Path file, boolean listens) {
        this.server = server;
        this.file = file;
        this.copy = ((ActiveBackup) server.served("T").model()).copy();
        this.client = server.connect();
        if (listens) {
            copy.tell(this);
            copy.setServer(new ServerId("on-stage"));
        }
    }

    @Override
    public void written(Position last) {
        told.add("written " + last.index());
        if (releases) {
            copy.release(last.index());
        }
    }

    @Override
    public void durable(Position upTo) {
        told.add("durable " + upTo.index());
    }

    @Override
    public void drained(Position last) {
        told.add("drained " + last.index());
    }

    @Override
    public void cut(Position end) {
        told.add("cut " + end.index());
    }

    @Override
    public void installed(Position at) {
        told.add("installed " + at.index());
    }

    @Override
    public void failed(String reason) {
        told.add("failed " + reason);
    }

    /** Waits until the copy has told something; what it told before is passed over. */
    void expect(String event) {
        try {
            for (String next = ""; !next.equals(event); ) {
                next = told.poll(TestServer.PATIENCE.toMillis(), TimeUnit.MILLISECONDS);
                assertTrue(next != null && !next.startsWith("failed"), () -> "waiting for " + event);
            }
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    Position last() {
        copy.advanceLog();
        return copy.log().last();
    }

    JsonNode insert(int k) {
        return client.request("transact", Json.of("['T',{'op':'insert','table':'a','row':{'k':" + k + "}}]"));
    }

    String keys() {
        JsonNode rows = client.transact("['T',{'op':'select','table':'a','where':[],'columns':['k'],'sort':['k']}]").get(0).get("rows");
        StringBuilder keys = new StringBuilder();
        rows.forEach(row -> keys.append(row.get("k").asText()).append(' '));
        return keys.toString().strip();
    }

    /** Appends the records of another side that this one lacks, as a stream would bring them. */
    void follow(CopyOnStage source) {
        Position before = last();
        source.copy.advanceLog();
        List<LogRecord> records = source.copy.log().read(before.index(), source.last().index()).stream().map(LogRecord.class::cast).toList();
        HashChain chain = new HashChain(before);
        List<LogRecord> arrived = records.stream().map(record -> chain.next(record.text(), 0, record.text().length)).toList();
        copy.append(arrived);
        assertEquals(source.last(), last());
    }

    @Override
    public void close() {
        client.close();
        server.close();
    }
}
