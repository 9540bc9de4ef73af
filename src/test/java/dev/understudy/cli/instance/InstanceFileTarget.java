package dev.understudy.cli.instance;

import dev.understudy.cli.FatalException;
import dev.understudy.fuzz.FuzzTarget;
import dev.understudy.fuzz.Inputs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** The file with the options and databases of an instance. */
public final class InstanceFileTarget implements FuzzTarget {
    private final Path file;

    public InstanceFileTarget(Path directory) {
        file = directory.resolve("instance.conf");
    }

    @Override
    public List<byte[]> seeds() {
        return Inputs.texts("# comment\n--remote=ptcp:6641 # comment\n\n--archive\nnb.db\n", "\ufeff--remote 'punix:a b'\r\n-v \"info\" # comment\r\n'a b.db'");
    }

    @Override
    public boolean accepts(byte[] input) throws IOException {
        Files.write(file, input);
        try {
            return !InstanceFile.read(file).isEmpty();
        } catch (FatalException refused) {
            return false;
        }
    }
}
