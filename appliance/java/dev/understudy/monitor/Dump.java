package dev.understudy.monitor;

import dev.understudy.engine.TableSnapshot;
import dev.understudy.json.JsonWriter;
import java.nio.ByteBuffer;

/**
 * The contents of a database as a monitor sees them at first: the text of a &lt;table-updates&gt; or &lt;table-updates2&gt; object in parts of
 * some 100 kB, handed over in order as soon as they are made. What it holds in memory beside parts under way is the snapshot alone. Any
 * thread may call {@link #start}, {@link #resume} and {@link #cancel}.
 */
public final class Dump {
    /** Shorter pages are copied together, up to this size, longer ones are handed over as they are, in bytes. */
    private static final int SHARED_MIN_BYTES = 8 << 10;

    private static final int GATHERED_BYTES = 64 << 10;
    /** After how much text other dumps get a turn, in bytes. */
    private static final int TURN_BYTES = 1 << 20;

    private final SharedView view;
    private final HistorySnapshot moment;
    private final DumpSink sink;
    private final PacedWork work;

    private final JsonWriter scratch = new JsonWriter(SHARED_MIN_BYTES);
    private JsonWriter gathered = new JsonWriter(SHARED_MIN_BYTES);
    private int position;
    private int page;
    /** How much text was made since others had their turn, in bytes. */
    private int made;
    private boolean inTable;
    private boolean anyTable;

    Dump(SharedView view, HistorySnapshot moment, EncoderThreads encoders, DumpSink sink) {
        this.view = view;
        this.moment = moment;
        this.sink = sink;
        this.work = new PacedWork(encoders, new Pages());
    }

    /** Begins. To be called once. */
    public void start() {
        view.dumps().begin();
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

    /** Hands over one page in each step. */
    private final class Pages implements PacedWork.Steps {
        @Override
        public PacedWork.Next step() {
            if (position == view.spec().size()) {
                gathered.put('}');
                handGathered();
                return PacedWork.Next.END;
            }
            TableSnapshot table = table();
            if (page == table.pageCount() || !view.spec().get(position).tells(MonitorSelect.INITIAL)) {
                closeTable();
                return PacedWork.Next.STEP;
            }
            ByteBuffer text = view.dumps().text(position, page, table.page(page), scratch);
            page++;
            made += text.remaining();
            if (text.hasRemaining() && !hand(text)) {
                return PacedWork.Next.WAIT;
            } else if (made < TURN_BYTES) {
                return PacedWork.Next.STEP;
            }
            made = 0;
            return PacedWork.Next.OTHERS_FIRST;
        }

        @Override
        public void ended(boolean complete) {
            view.dumps().end();
            if (complete) {
                sink.end();
            }
        }

        @Override
        public void failed(RuntimeException reason) {
            sink.fail(reason);
        }
    }

    private TableSnapshot table() {
        return moment.snapshot().tables().get(view.spec().get(position).table().index());
    }

    private void closeTable() {
        if (inTable) {
            gathered.put('}');
        }
        inTable = false;
        page = 0;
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
        if (text.remaining() >= SHARED_MIN_BYTES) {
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
        ByteBuffer chunk = ByteBuffer.wrap(gathered.toByteArray());
        gathered.truncate(0);
        return sink.accept(chunk);
    }
}
