package dev.understudy.endtoend.nemesis;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** A pair whose databases and roles come from {@code --config-file}. */
final class ConfigFileDeployment extends PairDeployment {
    ConfigFileDeployment(Setup setup) throws IOException {
        super(setup);
    }

    @Override
    ProcessHandle launch(HostedNode node) throws IOException {
        Path file = Files.writeString(node.file("databases.json"), """
                {"remotes": {"%s": null},
                 "databases": {"%s": {"service-model": "active-backup", "backup": %s, "source": {"tcp:%s": null}}}}
                """.formatted(node.listener(), node.database(), !configuredActive.contains(node), source(node)));
        return node.spawn(node.daemon("server").with("--config-file=" + file, "--server-name=" + node).with(node.httpOptions()));
    }
}
