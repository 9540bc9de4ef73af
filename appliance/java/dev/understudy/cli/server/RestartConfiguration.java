package dev.understudy.cli.server;

import dev.understudy.cli.FatalException;
import dev.understudy.serve.configuration.AdministrationException;
import dev.understudy.serve.configuration.Configuration;
import dev.understudy.serve.configuration.ConfigurationReader;
import dev.understudy.serve.configuration.ConfigurationWriter;
import dev.understudy.store.disk.IoErrors;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What operators have told a server to do, kept for the case that it crashes. The launcher, which starts the server again then, has made a file for that
 * which has no name any more, so that it goes when the launcher does.
 */
final class RestartConfiguration implements AutoCloseable {
    /** The property in which the launcher names the descriptor of the file. */
    private static final String DESCRIPTOR_PROPERTY = "understudy.configuration.fd";
    private static final int FILE_LIMIT_BYTES = 64 << 20;
    private static final Logger LOG = LoggerFactory.getLogger("ovsdb_server");

    private final FileChannel file;

    private RestartConfiguration(FileChannel file) {
        this.file = file;
    }

    /**
     * Opens the file; to be done while this process may.
     *
     * @throws FatalException when there is none, because no launcher watches this process
     */
    static RestartConfiguration open() {
        String descriptor = System.getProperty(DESCRIPTOR_PROPERTY);
        if (descriptor == null) {
            throw new FatalException("--monitor needs the launcher: start the server with the ovsdb-server script, not with java");
        }
        try {
            return new RestartConfiguration(FileChannel.open(Path.of("/dev/fd", descriptor), StandardOpenOption.READ, StandardOpenOption.WRITE));
        } catch (IOException e) {
            throw new FatalException("--monitor: cannot open /dev/fd/" + descriptor + ", which preserves the configuration across crashes ("
                    + IoErrors.reason(e) + "); check that /proc is mounted and /dev/fd exists, or omit --monitor");
        }
    }

    /** What the process before this one was configured to do, or null when there was none. */
    Configuration read() {
        try {
            ByteBuffer text = ByteBuffer.allocate((int) Math.min(FILE_LIMIT_BYTES, file.size()));
            if (file.read(text, 0) <= 0) {
                return null;
            }
            return ConfigurationReader.read(text.array(), name -> name);
        } catch (IOException | AdministrationException e) {
            LOG.warn("cannot read the configuration saved before the crash: {}; using the command line, so repeat any ovs-appctl changes", e.getMessage());
            return null;
        }
    }

    /** Keeps a configuration for the process that may follow this one. */
    void write(Configuration configuration) {
        try {
            ByteBuffer text = ByteBuffer.wrap(ConfigurationWriter.write(configuration));
            file.truncate(0);
            file.write(text, 0);
        } catch (IOException e) {
            LOG.warn("cannot save the configuration for --monitor: {}; changes made with ovs-appctl may be lost after a crash", e.getMessage());
        }
    }

    @Override
    public void close() throws IOException {
        file.close();
    }
}
