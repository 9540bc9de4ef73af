package dev.understudy.cli.witness;

import dev.understudy.cli.DaemonOptions;
import dev.understudy.cli.DefaultDirectories;
import dev.understudy.cli.FatalException;
import dev.understudy.cli.HttpOptions;
import dev.understudy.cli.LocalManuals;
import dev.understudy.cli.LogOptions;
import dev.understudy.cli.Option;
import dev.understudy.cli.OptionParser;
import dev.understudy.cli.TlsOptions;
import dev.understudy.net.group.GroupException;
import dev.understudy.net.group.GroupSettings;
import dev.understudy.net.group.MemberAddress;
import dev.understudy.pair.vote.Electorate;
import dev.understudy.pair.vote.Voter;
import dev.understudy.server.control.Version;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** The command line of a witness. */
final class WitnessOptions {
    static final String MANUAL = "understudy-witness";

    private final DefaultDirectories directories;
    private final String program;
    private final LogOptions logging;
    private final DaemonOptions daemon;
    private final TlsOptions tls = new TlsOptions();
    private final HttpOptions http = new HttpOptions();
    private String name;
    private String members;
    private String secret;
    private String voters;
    private String unixctl;
    private boolean repairsItself = true;

    WitnessOptions(String program, DefaultDirectories directories, LogOptions logging) {
        this.program = program;
        this.directories = directories;
        this.logging = logging;
        this.daemon = new DaemonOptions(directories, program);
    }

    List<Option> options() {
        List<Option> options = new ArrayList<>(List.of(
                Option.required("server-name", value -> name = value),
                Option.required("group", value -> members = value),
                Option.required("group-secret", value -> secret = value),
                Option.required("voters", value -> voters = value),
                Option.required("unixctl", value -> unixctl = value),
                Option.flag("no-self-repair", () -> repairsItself = false).yielding()));
        options.addAll(daemon.options());
        options.addAll(logging.options());
        options.addAll(http.options());
        tls.options().forEach(option -> options.add(option.yielding()));
        options.add(Option.answer("help", 'h', () -> LocalManuals.of(MANUAL, program, directories)));
        options.add(Option.answer("version", 'V', () -> Version.lines(program)));
        return options;
    }

    /** Reads the arguments; everything that can be known to be wrong is refused here. */
    WitnessSettings read(List<String> arguments) {
        List<String> operands = new OptionParser(options(), arguments, true).parse();
        if (operands.size() > 1) {
            throw new FatalException("a witness takes only one directory argument; use --help for help");
        }
        demand("--server-name", name, "the name of this witness in its group");
        demand("--group", members, "the names and addresses of the group's members");
        demand("--group-secret", secret, "the file that contains the group's shared secret");
        GroupSettings group = group();
        Electorate electorate = electorate(group);
        Path directory = operands.isEmpty() ? null : Path.of(operands.getFirst()).toAbsolutePath();
        Path control = "none".equals(unixctl) ? null
                : directories.run().resolve(unixctl == null ? program + "." + ProcessHandle.current().pid() + ".ctl" : unixctl).toAbsolutePath();
        return new WitnessSettings(group, electorate, directory, daemon, control, repairsItself, tls.settings(), http.settings(tls, daemon::lasting));
    }

    private static void demand(String option, String value, String what) {
        if (value == null) {
            throw new FatalException(option + " is missing: " + what);
        }
    }

    private GroupSettings group() {
        try {
            return GroupSettings.of(name, members, Path.of(secret).toAbsolutePath());
        } catch (GroupException e) {
            throw new FatalException("--group=" + members + ": " + e.getMessage(), e);
        }
    }

    private Electorate electorate(GroupSettings group) {
        List<Voter> all = new ArrayList<>();
        for (MemberAddress member : group.members()) {
            all.add(new Voter(member.name(), member.host(), member.port()));
        }
        Electorate electorate;
        try {
            electorate = Electorate.of(name, all, voters == null ? List.of() : List.of(voters.split(",", -1)));
        } catch (IllegalArgumentException e) {
            throw new FatalException((voters == null ? "--group=" + members : "--voters=" + voters) + ": " + e.getMessage(), e);
        }
        if (!electorate.isVoter()) {
            throw new FatalException("--voters=" + voters + ": " + name + " is not listed; add it, because a witness must be a voter");
        }
        return electorate;
    }
}
