package dev.understudy.server.session;

import dev.understudy.data.engine.Changes;
import dev.understudy.data.json.JsonReader;
import dev.understudy.data.json.JsonWriter;
import dev.understudy.data.schema.OvsdbException;
import dev.understudy.net.rpc.Credentials;
import dev.understudy.net.tls.Tls;
import dev.understudy.net.tls.TlsSettings;
import dev.understudy.serve.configuration.AdministrationException;
import dev.understudy.serve.configuration.TlsNames;
import dev.understudy.serve.transact.Databases;
import dev.understudy.serve.transact.ServedDatabase;
import dev.understudy.serve.transact.Writer;
import dev.understudy.store.disk.LocalDisk;
import dev.understudy.store.disk.SmallFile;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Where the TLS settings are, some of them perhaps in databases, and the TLS that uses them. Not for I/O loops, as it waits for databases. */
public final class TlsConfiguration {
    private static final Logger LOG = LoggerFactory.getLogger("stream_ssl");

    private final TlsNames names;
    private final Tls tls;
    private final Databases databases;
    private final AtomicBoolean lookPlanned = new AtomicBoolean();
    /** What columns said last. It stays in use when they say nothing any more, as with the peer: new settings may come a moment later. */
    private final Map<String, String> found = new HashMap<>();
    /** Where that is kept, by the names of the files. */
    private final Map<Path, SmallFile> memories = new HashMap<>();
    private volatile List<DatabaseColumn> sources = List.of();

    public TlsConfiguration(TlsNames names, Tls tls, Databases databases) {
        this.names = names;
        this.tls = tls;
        this.databases = databases;
        look();
    }

    public Tls tls() {
        return tls;
    }

    /**
     * What this server shows other members of a cluster: at each handshake what the settings say then, so that they may come from such a database. What columns
     * said is also remembered in a file, because a member's copy may lack its last transactions until it has reached the others.
     *
     * @param file where that is remembered
     */
    public synchronized Credentials forMembers(Path file) {
        if (columnNames().findAny().isPresent() && !memories.containsKey(file)) {
            SmallFile memory = SmallFile.beside(file, "", new LocalDisk());
            memories.put(file, memory);
            recall(memory);
            look();
        }
        return Credentials.ofCertificates(tls);
    }

    private void recall(SmallFile memory) {
        byte[] text = memory.read();
        if (text != null) {
            JsonReader reader = new JsonReader(text);
            reader.beginObject();
            while (reader.nextMember()) {
                found.putIfAbsent(reader.name(), reader.readString());
            }
        }
    }

    private void remember() {
        JsonWriter writer = new JsonWriter().beginObject();
        found.forEach((name, value) -> writer.name(name).value(value));
        byte[] text = writer.endObject().toByteArray();
        try {
            memories.values().forEach(memory -> memory.replace(text));
        } catch (OvsdbException e) {
            LOG.warn("cannot save the TLS settings from the database: {}; they are in use now, but the next start may lack them and fail to reach "
                    + "the other members; check the directory's permissions and free space", e.getMessage());
        }
    }

    /** Tells of a transaction; on the writer of its database. */
    public void changed(ServedDatabase database, Changes changes, Executor background) {
        for (DatabaseColumn source : sources) {
            if (source.database() == database && source.isTouchedBy(changes)) {
                lookSoon(background);
                return;
            }
        }
    }

    private void lookSoon(Executor background) {
        if (lookPlanned.compareAndSet(false, true)) {
            try {
                background.execute(() -> {
                    lookPlanned.set(false);
                    Writer.guarded(this::look);
                });
            } catch (RejectedExecutionException closing) {
                LOG.debug("skipping the update of TLS settings: the server is shutting down");
            }
        }
    }

    /** @throws AdministrationException when a setting is to be in a column that does not exist */
    public void check() {
        columnNames().forEach(name -> DatabaseColumn.find(name, databases));
    }

    private Stream<String> columnNames() {
        return names.columns();
    }

    /** Finds out what the settings are now, and uses them. */
    public synchronized void look() {
        sources = columnNames()
                .map(this::find)
                .filter(column -> column != null)
                .toList();
        String caCert = value(names.caCert());
        // As with the peer, the loaded pair stays until both columns are filled again. The operator may be replacing its files.
        boolean isCleared = isCleared(names.privateKey()) || isCleared(names.certificate());
        if (isCleared) {
            tls.setKeepsIdentity(true);
        }
        tls.configure(new TlsSettings(file(names.privateKey(), isCleared), file(names.certificate(), isCleared), caCert == null ? null : trust(caCert),
                file(names.peerCaCert()), value(names.protocols()), value(names.ciphers()), value(names.ciphersuites()),
                value(names.serverName()), names.serverCertificates(), file(names.crl())));
        tls.setKeepsIdentity(isCleared);
    }

    /** Whether a column has lost its value. A copy that is not available may only lag. */
    private boolean isCleared(String name) {
        DatabaseColumn column = found.containsKey(name) ? find(name) : null;
        return column != null && column.database().model().isAvailable() && column.firstString() == null;
    }

    private Path file(String name, boolean keepsFormer) {
        return keepsFormer && found.containsKey(name) ? path(found.get(name)) : file(name);
    }

    private TlsSettings.Trust trust(String caCert) {
        return names.bootstrap() ? new TlsSettings.TrustBootstrap(path(caCert)) : TlsSettings.trust(caCert);
    }

    private Path file(String name) {
        String value = value(name);
        return value == null ? null : path(value);
    }

    /** A relative name means a file of the directory in which the program was started, wherever this process is now. */
    private static Path path(String name) {
        return Path.of(name).toAbsolutePath();
    }

    private String value(String name) {
        if (name == null || !DatabaseColumn.looksLike(name)) {
            return name;
        }
        DatabaseColumn column = find(name);
        String now = column == null ? null : column.firstString();
        if (now != null && !now.equals(found.put(name, now))) {
            remember();
        }
        return found.get(name);
    }

    private DatabaseColumn find(String name) {
        try {
            return DatabaseColumn.find(name, databases);
        } catch (AdministrationException missing) {
            return null;
        }
    }
}
