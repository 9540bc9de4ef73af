package dev.understudy.cli.server;

import dev.understudy.base.replay.Tape;
import dev.understudy.cli.DaemonOptions;
import dev.understudy.cli.DefaultDirectories;
import dev.understudy.cli.LogOptions;
import dev.understudy.net.group.SecretFiles;
import dev.understudy.pair.vote.VoteDirectory;
import dev.understudy.serve.configuration.ArchiveSettings;
import dev.understudy.serve.configuration.Configuration;
import dev.understudy.serve.configuration.ConfigurationFile;
import dev.understudy.serve.configuration.Durability;
import dev.understudy.serve.configuration.FailoverSettings;
import dev.understudy.serve.configuration.ParsedConfiguration;
import dev.understudy.serve.configuration.TlsNames;
import dev.understudy.server.http.HttpSettings;
import java.nio.file.Path;
import java.util.List;

/**
 * What the command line of a server says, with defaults filled in.
 *
 * @param configuration remotes and databases as given; none when there is a file that says them
 * @param configurationFile the file that says them, or null
 * @param unixctl the control socket, or null for none
 * @param daemon what holds for the process
 * @param run the command after which to end, or null
 * @param tls where keys and certificates are
 * @param durability when records must be on disk
 * @param columnDiff whether the database file may hold differences of columns
 * @param dataConversion whether the record of a schema change may leave out the data that change with it
 * @param tape where what comes from outside comes from
 * @param failover what holds for all databases that other servers have copies of
 * @param http where health and figures are told over HTTP, or null for nowhere
 * @param clusterSecret by which the members of its clusters know each other, or null
 * @param repairsItself whether it replaces damaged files with a copy from the other servers
 * @param archive null if transactions are not archived
 * @param votes finds the default directory of the votes; null if an option names one, or the server does not vote
 */
public record ServerSettings(Configuration configuration, ConfigurationFile configurationFile, Path unixctl, DaemonOptions daemon, String run, TlsNames tls,
        Durability durability, boolean columnDiff, boolean dataConversion, Tape tape, FailoverSettings failover, HttpSettings http, SecretFiles clusterSecret,
        boolean repairsItself, ArchiveSettings archive, VoteDirectory votes) {
    /** Reads a command line without starting a server, a log or a recording. */
    public static ServerSettings read(String program, DefaultDirectories directories, List<String> arguments) {
        return new ServerCommandLine(program, directories, LogOptions.withoutEffect(directories, program)).read(arguments, _ -> Tape.NONE);
    }

    /**
     * The remotes and databases, from the file if there is one.
     *
     * @throws dev.understudy.serve.configuration.AdministrationException if the file is unreadable or malformed
     */
    public ParsedConfiguration readConfiguration() {
        return configurationFile == null ? new ParsedConfiguration(configuration) : configurationFile.read();
    }

    /** Takes possession of the directory of the votes. Call once the process has its final user. */
    FailoverSettings claimVotes() {
        return votes == null ? failover : new FailoverSettings(failover.serverName(), failover.mode(), failover.group(), failover.voters(), failover.remote(),
                failover.policy(), failover.model(), votes.claim(), failover.registerProgram(), failover.forwardsWrites());
    }
}
