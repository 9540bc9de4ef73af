package dev.understudy.cli.witness;

import dev.understudy.cli.DaemonOptions;
import dev.understudy.cli.DefaultDirectories;
import dev.understudy.cli.LogOptions;
import dev.understudy.net.group.GroupSettings;
import dev.understudy.net.tls.TlsSettings;
import dev.understudy.pair.vote.Electorate;
import dev.understudy.pair.vote.Voter;
import dev.understudy.server.http.HttpSettings;
import java.nio.file.Path;
import java.util.List;

/**
 * What a witness was told.
 *
 * @param directory where it keeps its vote; null for the default
 * @param unixctl its control socket, or null for none
 * @param repairsItself whether it quarantines a damaged log and joins the other voters again
 * @param tls its certificate, for HTTPS
 * @param http null unless it answers over HTTP
 */
public record WitnessSettings(GroupSettings group, Electorate electorate, Path directory, DaemonOptions daemon, Path unixctl, boolean repairsItself,
        TlsSettings tls, HttpSettings http) {
    /** Reads a command line without starting a witness. */
    public static WitnessSettings read(String program, DefaultDirectories directories, List<String> arguments) {
        return new WitnessOptions(program, directories, LogOptions.withoutEffect(directories, program)).read(arguments);
    }

    public boolean hasCertificates() {
        return tls.privateKey() != null || tls.certificate() != null || tls.trust() != null;
    }

    public List<String> voters() {
        return electorate.voters().stream().map(Voter::name).toList();
    }
}
