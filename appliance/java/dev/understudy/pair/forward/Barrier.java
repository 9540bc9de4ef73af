package dev.understudy.pair.forward;

import dev.understudy.data.json.JsonWriter;
import dev.understudy.net.wire.JsonRpcMessage;
import dev.understudy.serve.access.Principal;
import dev.understudy.serve.forward.Endpoint;
import dev.understudy.serve.transact.MessageId;
import dev.understudy.serve.transact.PendingTransaction;
import java.io.IOException;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** A transaction that counts as a write and changes nothing. Like any write, it is answered once this server shows all that the active one executed before. */
public final class Barrier implements PendingTransaction.Client {
    private final CompletableFuture<Void> passed = new CompletableFuture<>();

    private Barrier() {}

    /** A backup that is not forwarding answers by itself, so the caller must check afterwards that it is. Thread-safe. */
    public static CompletableFuture<Void> pass(Endpoint self) {
        JsonWriter text = new JsonWriter().beginObject().name("id").value(1).name("method").value("transact").name("params").beginArray();
        text.value(self.served().name()).beginObject().name("op").value("commit").name("durable").value(false).endObject();
        JsonRpcMessage request = JsonRpcMessage.parse(text.endArray().endObject().toByteArray());
        Barrier barrier = new Barrier();
        self.transact(new PendingTransaction(barrier, self.served(), request, new MessageId(request.text(), request.idFrom(), request.idTo()),
                TimeUnit.MILLISECONDS.toNanos(self.nowMs())));
        return barrier.passed;
    }

    @Override
    public void answer(PendingTransaction transaction, byte[] text, int from, int to) {
        if (JsonRpcMessage.parse(Arrays.copyOfRange(text, from, to)).kind() == JsonRpcMessage.Kind.REPLY) {
            passed.complete(null);
        } else {
            canceled(transaction);
        }
    }

    @Override
    public void canceled(PendingTransaction transaction) {
        passed.completeExceptionally(new IOException("the active server did not answer"));
    }

    @Override
    public void outcomeUnknown(PendingTransaction transaction) {
        canceled(transaction);
    }

    @Override
    public boolean holdsLock(String lock) {
        return false;
    }

    @Override
    public Principal principal() {
        return Principal.ADMINISTRATOR;
    }
}
