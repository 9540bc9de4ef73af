package dev.understudy.endtoend.nemesis;

import dev.understudy.support.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** A pair as in docs/install.md: {@code understudy setup} writes the configuration, and {@code instance.sh} runs as under systemd. */
final class InstalledDeployment extends PairDeployment {
    private static final String INSTANCE = "nemesis";

    /** For each node, the options that its file was last written for. The file from setup stays in use until a procedure changes them. */
    private final Map<HostedNode, List<String>> configured = new HashMap<>();

    InstalledDeployment(Setup setup) throws IOException {
        super(setup);
    }

    @Override
    void install(HostedNode node) throws IOException {
        // As root, setup would give the files to a user that only the package creates.
        node.run(Program.of("unshare", "--user", node.program("understudy"), "setup", INSTANCE, "--schema=" + schemaFile(0),
                "--listen=" + node.address().getPort(), "--partner=" + source(node)).with(roleOptions(node)));
        configured.put(node, options(node));
    }

    private List<String> options(HostedNode node) {
        return Stream.of(List.of("--remote=" + node.listener(), "--sync-from=tcp:" + source(node), "--pair-model=clustered", "--archive", "--forward-writes"),
                roleOptions(node)).flatMap(List::stream).toList();
    }

    @Override
    public boolean clientsNeedLeader() {
        return false;
    }

    @Override
    synchronized ProcessHandle launch(HostedNode node) throws IOException {
        List<String> options = options(node);
        if (!options.equals(configured.put(node, options))) {
            Files.write(node.file(INSTANCE + ".conf"), options);
        }
        return node.spawn(Program.of(node.program("instance.sh"), INSTANCE).with(node.httpOptions()));
    }

    @Override
    String target(HostedNode node) {
        return INSTANCE;
    }
}
