package dev.understudy.pair.host;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;
import com.fasterxml.jackson.databind.util.RawValue;
import dev.understudy.data.json.JsonException;
import dev.understudy.data.json.JsonReader;
import dev.understudy.data.json.JsonRecords;
import dev.understudy.data.json.JsonText;
import dev.understudy.data.schema.ErrorTag;
import dev.understudy.data.schema.OvsdbException;
import dev.understudy.pair.peering.PartnerKeys;
import dev.understudy.pair.protocol.PersistentFacts;
import dev.understudy.serve.role.RoleChange;
import dev.understudy.serve.role.ServerId;
import dev.understudy.store.disk.Disk;
import dev.understudy.store.disk.SmallFile;
import dev.understudy.store.record.Position;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;

/**
 * What a server remembers of a database beside its log, in a file beside the database file: its own name, the facts of the failover protocol, its
 * partners' keys, and which roles it had. A JSON object that is replaced as a whole.
 * Thread-safe; only the methods that save wait for the disk.
 */
public final class FactsFile {
    /** What the file's name ends with, behind that of the database file. */
    public static final String ENDING = ".understudy";
    static final String REPAIR_HINT = "; move the file away; the server then forgets its role, so start it as a backup if another server is active";
    /** How many changes of role are remembered. */
    public static final int HISTORY_LIMIT = 200;

    /**
     * How a database was when the server stopped.
     *
     * @param schema what identifies its schema ({@link dev.understudy.pair.peering.SchemaSum})
     * @param dateMs when, in ms since 1970; 0 when an earlier version wrote the file
     * @param contents empty unless the server was active
     */
    record Stopped(@JsonSetter(nulls = Nulls.FAIL) Position position, @JsonSetter(nulls = Nulls.FAIL) String schema,
            @JsonProperty("time") long dateMs, ColumnSums contents) {
        Stopped {
            contents = Objects.requireNonNullElse(contents, ColumnSums.NONE);
        }
    }

    /**
     * The file's text.
     *
     * @param partners null in a file of version 1.0.0
     * @param schema any JSON value
     */
    private record Stored(String server, String key, StoredFacts facts, @JsonSetter(nulls = Nulls.SET) Map<ServerId, String> partners, Object schema,
            long indexOffset, boolean mirror, Stopped stopped, List<RoleChange> history) {}

    private record SchemaName(String name) {}

    /** Held while the file is written. Taken before this object's lock, which guards the fields. */
    private final Object saving = new Object();
    private final SmallFile file;
    private final ArrayDeque<RoleChange> history = new ArrayDeque<>();
    private String server;
    private String key;
    private PersistentFacts facts;
    /** The fingerprints of the members' keys, as they were read. */
    private Map<ServerId, String> storedPartners = Map.of();
    /** Null until the database takes part in replication. */
    private PartnerKeys partners;
    private volatile boolean mirror;
    private volatile boolean wasMirror;
    private Stopped stopped;
    /** The schema of the database, from which {@link BackupRepair} makes a new file; or null. */
    private byte[] schema;
    private volatile long indexOffset;
    private boolean closed;

    private FactsFile(SmallFile file) {
        this.file = file;
    }

    /**
     * Reads the file of a database, if there is one; makes none.
     *
     * @throws OvsdbException when it cannot be read, or is not what this program writes: then it is not for a program to say what has been forgotten
     */
    public static FactsFile open(Path database, Disk disk) {
        FactsFile facts = new FactsFile(SmallFile.beside(database, ENDING, disk));
        byte[] text = facts.file.read();
        if (text != null) {
            facts.read(text);
        }
        return facts;
    }

    private void read(byte[] text) {
        Stored stored;
        try {
            stored = JsonRecords.read(text, Stored.class);
            schema = stored.schema() == null ? null : JsonText.canonical(new JsonReader(JsonRecords.write(stored.schema())));
        } catch (JsonException e) {
            throw new OvsdbException(ErrorTag.SYNTAX_ERROR, file.path() + ": the replication state file is damaged (" + e.getMessage() + ")" + REPAIR_HINT);
        }
        server = stored.server();
        key = stored.key();
        wasMirror = stored.mirror();
        mirror = wasMirror;
        indexOffset = stored.indexOffset();
        stopped = stored.stopped();
        stored.history().forEach(this::add);
        if (stored.facts() != null) {
            facts = stored.facts().toFacts();
            storedPartners = stored.partners() != null ? stored.partners()
                    : facts.members().stream().collect(Collectors.toMap(member -> member, _ -> PartnerKeys.NEVER_STORED));
        }
    }

    private void add(RoleChange change) {
        history.addLast(change);
        if (history.size() > HISTORY_LIMIT) {
            history.removeFirst();
        }
    }

    /** Where the file is, or would be. */
    public Path path() {
        return file.path();
    }

    /** This server's name when it was last written down, or null. */
    public synchronized String server() {
        return server;
    }

    /** What proved this server's name to others when it was last written down, or null. */
    public synchronized String key() {
        return key;
    }

    /** What is remembered, or null when nothing was ever written down: the database was never one of several copies. */
    public synchronized PersistentFacts facts() {
        return facts;
    }

    /** Whether the database was last kept equal to another server's row by row, so that nothing in it is this server's own. Never waits. */
    public boolean isMirror() {
        return mirror;
    }

    /** Takes note that this is so from now on, or no more; it is written down with the next {@link #save()}. Never waits. */
    public void setMirror(boolean now) {
        mirror = now;
    }

    /** Whether it is a mirror, and that was not written down yet: then something may be this server's own, as long as nothing took its place. */
    public synchronized boolean isNewMirror() {
        return mirror && !wasMirror;
    }

    /** How the database was when the server stopped; null when it did not stop in good order, or this was asked before. */
    synchronized Stopped takeStopped() {
        Stopped taken = stopped;
        stopped = null;
        return taken;
    }

    /**
     * Writes down how the database is, since the server stops.
     *
     * @throws OvsdbException "I/O error" when that cannot be done
     */
    void save(Stopped now) {
        synchronized (this) {
            stopped = now;
        }
        save();
    }

    /** The text of the database's schema when the file was last saved; or null. */
    synchronized byte[] schema() {
        return schema;
    }

    /** The name of the database that the facts are about; null when there are no facts, or an earlier version wrote them without the schema. */
    synchronized String database() {
        return facts == null || schema == null ? null : JsonRecords.read(schema, SchemaName.class).name();
    }

    /** Takes note of the database's schema. It is written with the next save. */
    synchronized void setSchema(byte[] text) {
        schema = text;
    }

    /** The offset of the {@link StateIndex}; 0 if there is none. */
    long indexOffset() {
        return indexOffset;
    }

    /** It is written with the next save. */
    void setIndexOffset(long offset) {
        indexOffset = offset;
    }

    /** Whether this server was active when it last had a role, or has only waited to be so again since. */
    public synchronized boolean wasActive() {
        boolean isResuming = facts != null && facts.seen().active().name().equals(server) && facts.begun().equals(facts.seen()) && !facts.demoted()
                && !facts.hasLost();
        return isResuming || !history.isEmpty() && history.getLast().role().equals("active");
    }

    /** The changes of role, oldest first. */
    public synchronized List<RoleChange> history() {
        return List.copyOf(history);
    }

    /** Takes note of the name of this server, and what proves it; both are written down with whatever is saved next. */
    public synchronized void setServer(String name, String proof) {
        server = name;
        key = proof;
    }

    /** Adds the stored fingerprints to the server's. From now on, each save stores those of the database's members. */
    synchronized void share(PartnerKeys keys) {
        keys.load(storedPartners);
        partners = keys;
    }

    /**
     * Writes facts down, and returns when they are on disk.
     *
     * @throws OvsdbException "I/O error" when that cannot be done
     */
    public void save(PersistentFacts present) {
        synchronized (this) {
            facts = present;
        }
        save();
    }

    /**
     * The database is not one of several copies any more.
     *
     * @throws OvsdbException "I/O error" when that cannot be written down
     */
    public void forget() {
        if (facts() != null) {
            save((PersistentFacts) null);
        }
    }

    /**
     * Writes a change of role down, unless it is none.
     *
     * @throws OvsdbException "I/O error" when that cannot be done
     */
    public void save(RoleChange change) {
        if (addIfNew(change)) {
            save();
        }
    }

    private synchronized boolean addIfNew(RoleChange change) {
        RoleChange last = history.peekLast();
        boolean isNew = last == null || !last.role().equals(change.role()) || !last.epoch().equals(change.epoch());
        if (isNew) {
            add(change);
        }
        return isNew;
    }

    /** Writes nothing more, and returns when nothing is being written. */
    void close() {
        synchronized (saving) {
            closed = true;
        }
    }

    /**
     * Writes everything down.
     *
     * @throws OvsdbException "I/O error" when that cannot be done
     */
    public void save() {
        synchronized (saving) {
            if (closed) {
                throw new OvsdbException(ErrorTag.IO_ERROR, file.path() + ": cannot save the replication state, because the database was closed"
                        + "; it was removed, or the server is stopping");
            }
            boolean isMirror = mirror;
            file.replace(JsonRecords.write(stored(isMirror)));
            wasMirror = isMirror;
        }
    }

    private synchronized Stored stored(boolean isMirror) {
        if (facts == null) {
            return new Stored(server, key, null, null, null, 0, isMirror, stopped, List.copyOf(history));
        }
        return new Stored(server, key, StoredFacts.of(facts), partners != null ? partners.of(facts.members()) : storedPartners,
                schema == null ? null : new RawValue(new String(schema, StandardCharsets.UTF_8)), indexOffset, isMirror, stopped, List.copyOf(history));
    }
}
