package dev.understudy.data.monitor;

import dev.understudy.data.json.JsonWriter;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;

/**
 * The contents of a database as a monitor sees them at first: the text of a &lt;table-updates&gt; or &lt;table-updates2&gt; object in parts of
 * some 100 kB, handed over in order as soon as they are made. What it holds in memory beside parts under way is references to the rows. Any
 * thread may call {@link #start}, {@link #resume} and {@link #cancel}.
 */
public final class Dump {
    /** Texts that are not shared outside the heap are copied together, up to this size. */
    private static final int GATHERED_BYTES = 64 << 10;
    /** After how much text other dumps get a turn, in bytes. */
    private static final int TURN_BYTES = 1 << 20;

    private final SharedView view;
    private final DumpCache cache;
    private final RowIndexes indexes;
    private HistorySnapshot moment;
    /** What is left to send, by position in the spec; null before the first step. */
    private List<Iterator<RowIndexes.Part>> parts;
    private final DumpSink sink;
    private final PacedWork work;

    private JsonWriter scratch = new JsonWriter();
    private JsonWriter gathered = new JsonWriter();
    private int position;
    /** How much text was made since others had their turn, in bytes. */
    private int made;
    private boolean inTable;
    private boolean anyTable;

    Dump(SharedView view, HistorySnapshot moment, Monitors monitors, EncoderThreads encoders, DumpSink sink) {
        this.view = view;
        this.cache = monitors.dumps();
        this.indexes = monitors.indexes();
        this.moment = moment;
        this.sink = sink;
        this.work = new PacedWork(encoders, new Pages());
    }

    /** Begins. To be called once. */
    public void start() {
        cache.begin(view.spec());
        gathered.put('{');
        work.start();
    }

    /** Goes on after the sink said to wait. */
    public void resume() {
        work.resume();
    }

    /** Ends without telling the sink; a part that is under way may still be handed over. */
    public void cancel() {
        work.cancel();
    }

    /** Hands over one page or chunk in each step. */
    private final class Pages implements PacedWork.Steps {
        @Override
        public PacedWork.Next step() {
            if (parts == null) {
                select();
            }
            if (position == view.spec().size()) {
                gathered.put('}');
                handGathered();
                return PacedWork.Next.END;
            }
            if (!parts.get(position).hasNext()) {
                closeTable();
                return PacedWork.Next.STEP;
            }
            ByteBuffer text = cache.text(view.writer(position), parts.get(position).next(), scratch);
            made += text.remaining();
            if (text.hasRemaining() && !hand(text)) {
                // Buffers that have grown would reach the old generation while the client reads.
                scratch = new JsonWriter();
                gathered = new JsonWriter();
                return PacedWork.Next.WAIT;
            } else if (made < TURN_BYTES) {
                return PacedWork.Next.STEP;
            }
            made = 0;
            return PacedWork.Next.OTHERS_FIRST;
        }

        @Override
        public void ended(boolean complete) {
            cache.end();
            if (complete) {
                sink.end();
            }
        }

        @Override
        public void failed(RuntimeException reason) {
            sink.fail(reason);
        }
    }

    /** Looks up all tables at once, while the indexes are still close to this moment. */
    private void select() {
        parts = new ArrayList<>();
        for (int i = 0; i < view.spec().size(); i++) {
            boolean isSent = view.spec().get(i).tells(MonitorSelect.INITIAL);
            parts.add(isSent ? indexes.select(view.table(moment, i), view.filter(i)).iterator() : Collections.emptyIterator());
        }
        moment = null;
    }

    private void closeTable() {
        if (inTable) {
            gathered.put('}');
        }
        inTable = false;
        position++;
    }

    /** Hands over the members of a page, each with a comma before it, or gathers them with others. */
    private boolean hand(ByteBuffer text) {
        if (!inTable) {
            if (anyTable) {
                gathered.put(',');
            }
            gathered.name(view.spec().get(position).table().encodedName()).put('{');
            inTable = true;
            anyTable = true;
        }
        int from = gathered.length() > 0 && gathered.array()[gathered.length() - 1] == '{' ? 1 : 0;
        if (text.isDirect()) {
            boolean goOn = handGathered();
            return sink.accept(text.slice(from, text.remaining() - from)) && goOn;
        }
        gathered.append(text.array(), from, text.remaining() - from);
        return gathered.length() < GATHERED_BYTES || handGathered();
    }

    private boolean handGathered() {
        if (gathered.length() == 0) {
            return true;
        }
        boolean goOn = sink.accept(ByteBuffer.wrap(gathered.array(), 0, gathered.length()));
        gathered.truncate(0);
        return goOn;
    }
}
