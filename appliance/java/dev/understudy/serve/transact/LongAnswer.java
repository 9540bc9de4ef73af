package dev.understudy.serve.transact;

import dev.understudy.data.engine.TransactRequest;
import dev.understudy.data.json.JsonWriter;
import dev.understudy.data.monitor.DumpSink;
import dev.understudy.data.monitor.PacedWork;
import dev.understudy.net.wire.JsonRpcWriter;
import java.nio.ByteBuffer;
import java.util.concurrent.Executor;

/** The answer to a transaction that only reads, made part by part as the client takes it: so it may be of any length, and takes no more memory for that. */
public final class LongAnswer {
    /** A part has this length or, by one row, more. */
    private static final int PART_BYTES = 60 << 10;
    private static final int KEPT_BYTES = 128 << 10;

    private final TransactRequest request;
    private final Executor readers;
    private final JsonWriter text;
    /** Where the part begins that is not handed over yet. */
    private int partFrom;
    private boolean complete;

    /**
     * @param request writes the results
     * @param text where it writes them, behind the beginning of the answer
     * @param readers where the parts are made
     */
    LongAnswer(TransactRequest request, JsonWriter text, Executor readers) {
        this.request = request;
        this.text = text;
        this.readers = readers;
    }

    /** Makes the next part; returns whether it is the last. */
    boolean makePart() {
        complete = request.writePart(PART_BYTES);
        if (complete) {
            JsonRpcWriter.endReply(text);
        }
        return complete;
    }

    private void beginPart() {
        text.beginPart(KEPT_BYTES);
        partFrom = 1;
    }

    /** All of it, for a client to which it cannot go in parts. */
    byte[] whole() {
        JsonWriter whole = new JsonWriter(KEPT_BYTES);
        while (true) {
            whole.append(text.array(), partFrom, text.length() - partFrom);
            beginPart();
            if (complete) {
                return whole.toByteArray();
            }
            makePart();
        }
    }

    /** The work of making it, for who takes the parts, and has taken each when it says so: the first of them has been made already. */
    public PacedWork parts(DumpSink sink) {
        return new PacedWork(readers::execute, new PacedWork.Steps() {
            @Override
            public PacedWork.Next step() {
                boolean goOn = sink.accept(ByteBuffer.wrap(text.array(), partFrom, text.length() - partFrom));
                beginPart();
                if (complete) {
                    return PacedWork.Next.END;
                }
                makePart();
                return goOn ? PacedWork.Next.OTHERS_FIRST : PacedWork.Next.WAIT;
            }

            @Override
            public void ended(boolean isComplete) {
                if (isComplete) {
                    sink.end();
                }
            }

            @Override
            public void failed(RuntimeException reason) {
                sink.fail(reason);
            }
        });
    }
}
