package dev.understudy.fuzz;

import dev.understudy.serve.configuration.AdministrationException;
import dev.understudy.serve.configuration.ConfigurationReader;
import dev.understudy.serve.configuration.ConfigurationWriter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.function.UnaryOperator;

/** The file of {@code --config-file}, in whose format a server also saves its configuration for a restart. */
final class ConfigFileTarget implements FuzzTarget {
    @Override
    public List<byte[]> seeds() throws IOException {
        byte[] stored = Files.readAllBytes(Path.of("src/test/resources/stored/version-2/configuration.json"));
        return List.of(stored, rewrite(stored), rewrite(Inputs.json("""
                {'remotes':{'pssl:6641:[::1]':{'role':'r'},'db:D,T,c':null},'sync_from':'tcp:192.0.2.1:6641','sync_exclude':'D:T','is_backup':true,
                'databases':{'a.db':null,'b.db':{'service-model':'clustered'},
                'c.db':{'service-model':'active-backup','backup':true,'exclude-tables':['T'],'source':{'tcp:192.0.2.1:6641':null}}}}""")));
    }

    @Override
    public boolean accepts(byte[] input) {
        byte[] written;
        try {
            written = rewrite(input);
        } catch (AdministrationException refused) {
            return false;
        }
        FuzzTarget.check(Arrays.equals(written, rewrite(written)), "a configuration reads back as it was written");
        return true;
    }

    private static byte[] rewrite(byte[] text) {
        return ConfigurationWriter.write(ConfigurationReader.read(text, UnaryOperator.identity()));
    }
}
