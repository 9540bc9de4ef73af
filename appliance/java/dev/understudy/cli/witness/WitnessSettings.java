package dev.understudy.cli.witness;

import dev.understudy.cli.DaemonOptions;
import dev.understudy.net.group.GroupSettings;
import dev.understudy.net.tls.TlsSettings;
import dev.understudy.pair.vote.Electorate;
import java.nio.file.Path;

/**
 * What a witness was told.
 *
 * @param directory where it keeps its vote
 * @param unixctl its control socket, or null for none
 * @param repairsItself whether it quarantines a damaged log and joins the other voters again
 * @param tls its certificate, which it needs if the servers have theirs
 */
record WitnessSettings(GroupSettings group, Electorate electorate, Path directory, DaemonOptions daemon, Path unixctl, boolean repairsItself,
        TlsSettings tls) {}
