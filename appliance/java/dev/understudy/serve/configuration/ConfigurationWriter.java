package dev.understudy.serve.configuration;

import dev.understudy.data.json.JsonWriter;
import dev.understudy.serve.configuration.DatabaseSettings.ActiveBackup;
import dev.understudy.serve.configuration.DatabaseSettings.FileKind;
import dev.understudy.serve.configuration.DatabaseSettings.InFile;
import dev.understudy.serve.configuration.DatabaseSettings.Relay;
import dev.understudy.serve.role.CommitPolicy;

/** Writes a configuration as JSON text that {@link ConfigurationReader} reads. */
public final class ConfigurationWriter {
    private final JsonWriter out = new JsonWriter();

    private ConfigurationWriter() {
    }

    /** The text of a configuration. */
    public static byte[] write(Configuration configuration) {
        ConfigurationWriter writer = new ConfigurationWriter();
        writer.writeAll(configuration);
        return writer.out.toByteArray();
    }

    private void writeAll(Configuration configuration) {
        out.beginObject().name("remotes").beginObject();
        configuration.remotes().forEach(this::writeRemote);
        out.endObject().name("databases").beginObject();
        configuration.databases().forEach((name, settings) -> {
            out.name(name).beginObject();
            writeDatabase(settings);
            out.endObject();
        });
        out.endObject();
        writePairs(configuration);
        SyncSettings sync = configuration.sync();
        if (sync.source() != null) {
            out.name("sync_from").value(sync.source());
        }
        out.name("sync_exclude").value(sync.excludedTables().toString());
        out.name("sync_probe_interval").value(sync.probeIntervalMs());
        out.name("is_backup").value(sync.backup()).name("is_replica").value(sync.replica()).name("is_recorder").value(sync.recorder()).endObject();
    }

    private void writePairs(Configuration configuration) {
        out.name(ConfigurationReader.EXTENSIONS).beginObject().name("databases").beginObject();
        configuration.pairs().forEach((name, options) -> {
            out.name(name).beginObject();
            if (options.policy() != null) {
                out.name("commit-policy").value(CommitPolicies.text(options.policy()));
                if (options.policy() instanceof CommitPolicy.Async(long maximumLagRecords)) {
                    out.name("maximum-lag").value(maximumLagRecords);
                }
            }
            if (options.model() != null) {
                out.name("pair-model").value(options.model().word());
            }
            out.name("replica").value(options.replica()).endObject();
        });
        out.endObject().endObject();
    }

    private void writeRemote(String target, RemoteSettings settings) {
        if (settings.fault() != null) {
            // Options that are not an object keep the remote closed.
            out.name(target).value(settings.fault());
            return;
        }
        out.name(target).beginObject();
        writeConnection(settings.connection());
        out.name("read-only").value(settings.readOnly()).name("role").value(settings.role()).endObject();
    }

    private void writeConnection(ConnectionSettings connection) {
        writeInteger("max-backoff", connection.maxBackoffMs());
        writeInteger("inactivity-probe", connection.probeIntervalMs());
        writeInteger("dscp", connection.dscp());
    }

    private void writeInteger(String name, Integer value) {
        if (value != null) {
            out.name(name).value(value);
        }
    }

    private void writeDatabase(DatabaseSettings settings) {
        switch (settings) {
            case InFile(FileKind kind) -> {
                if (kind != FileKind.ANY) {
                    out.name("service-model").value(kind.word());
                }
            }
            case Relay(SourceSettings source) -> {
                out.name("service-model").value("relay");
                writeSource(source);
            }
            case ActiveBackup pair -> {
                out.name("service-model").value("active-backup").name("backup").value(pair.backup());
                if (pair.source() != null) {
                    writeSource(pair.source());
                }
                out.name("exclude-tables").beginArray();
                pair.excludedTables().forEach(out::value);
                out.endArray();
            }
        }
    }

    private void writeSource(SourceSettings source) {
        out.name("source").beginObject().name(source.target()).beginObject();
        writeConnection(source.connection());
        out.endObject().endObject();
    }
}
