import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.time.Instant;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.eclipse.packager.rpm.FileFlags;
import org.eclipse.packager.rpm.RpmTag;
import org.eclipse.packager.rpm.RpmVersion;
import org.eclipse.packager.rpm.build.BuilderContext;
import org.eclipse.packager.rpm.build.BuilderOptions;
import org.eclipse.packager.rpm.build.DigestAlgorithm;
import org.eclipse.packager.rpm.build.FileInformation;
import org.eclipse.packager.rpm.build.FileInformationProvider;
import org.eclipse.packager.rpm.build.RpmBuilder;
import org.eclipse.packager.rpm.build.RpmFileNameProvider;
import org.eclipse.packager.rpm.coding.PayloadCoding;

/** Writes the package for Red Hat: what lies in a directory as it shall be installed, with its times and rights, and the scripts of {@code rpm}. */
public final class Rpm {
    private static final String SNAPSHOT = "-SNAPSHOT";
    /** Directories that belong to the package, with all that is in them; the others are the system's. */
    private static final List<String> OWN_DIRECTORIES = List.of("/etc/understudy", "/usr/lib/understudy");
    private static final List<String> DOCUMENTATION = List.of("/usr/share/doc/", "/usr/share/man/", "/usr/lib/understudy/man/");

    private final Path root;
    private final BuilderContext contents;

    private Rpm(Path root, BuilderContext contents) {
        this.root = root;
        this.contents = contents;
    }

    /**
     * Writes it.
     *
     * @param arguments the directory, where the package shall be, the version, the architecture, the time of the package, and the xz preset
     */
    public static void main(String[] arguments) throws IOException {
        Path root = Path.of(arguments[0]);
        String version = arguments[2];
        // What comes before a release has a smaller number than it.
        RpmVersion numbers = new RpmVersion(version.replace(SNAPSHOT, ""), version.endsWith(SNAPSHOT) ? "0" : "1");
        int time = (int) Instant.parse(arguments[4]).getEpochSecond();
        BuilderOptions options = new BuilderOptions();
        options.setPayloadCoding(PayloadCoding.XZ);
        options.setPayloadFlags(arguments[5]);
        // The default is MD5, which a host in FIPS mode refuses.
        options.setFileDigestAlgorithm(DigestAlgorithm.SHA256);
        options.setFileNameProvider(RpmFileNameProvider.DEFAULT_FILENAME_PROVIDER);
        try (RpmBuilder rpm = new RpmBuilder("understudy", numbers, arguments[3], Path.of(arguments[1]), options)) {
            describe(rpm.getInformation());
            rpm.setHeaderCustomizer(header -> header.putInt(RpmTag.BUILDTIME, time));
            for (String required : List.of("glibc", "zlib", "shadow-utils", "perl-interpreter")) {
                rpm.addRequirement(required, "");
            }
            rpm.setPreInstallationScript(script("before-install"));
            rpm.setPostInstallationScript(script("after-install"));
            rpm.setPreRemoveScript(script("before-remove"));
            rpm.setPostRemoveScript(script("after-remove"));
            Rpm writer = new Rpm(root, rpm.newContext());
            try (Stream<Path> files = Files.walk(root)) {
                for (Path file : files.sorted().toList()) {
                    writer.add(file);
                }
            }
            rpm.build();
        }
    }

    private static void describe(RpmBuilder.PackageInformation information) {
        information.setSummary("OVSDB server with synchronous replication and automatic failover");
        information.setDescription("""
                Understudy is a database server for the OVSDB protocol (RFC 7047). It replaces
                Open vSwitch's ovsdb-server under OVN, OpenStack and Kubernetes, and runs
                standalone, as an active-backup pair, as a Raft cluster or as a relay.

                The package includes a Java runtime. The programs with Open vSwitch's names
                are in /usr/lib/understudy/bin. Installation builds class archives for faster
                starts, which take about 115 MB in addition to the installed size.""");
        information.setGroup("System Environment/Daemons");
        information.setLicense("Apache-2.0 AND GPL-2.0-only WITH Classpath-exception-2.0 AND BSD-2-Clause AND BSD-3-Clause AND MIT");
        information.setBuildHost("localhost");
    }

    private static String script(String name) throws IOException {
        return Files.readString(Path.of("rpm", name));
    }

    private void add(Path file) throws IOException {
        String name = "/" + root.relativize(file);
        if (Files.isSymbolicLink(file)) {
            contents.addSymbolicLink(name, Files.readSymbolicLink(file).toString(), information(file));
        } else if (!Files.isDirectory(file)) {
            contents.addFile(name, file, information(file));
        } else if (OWN_DIRECTORIES.stream().anyMatch(own -> (name + "/").startsWith(own + "/"))) {
            contents.addDirectory(name, information(file));
        }
    }

    private FileInformationProvider<Object> information(Path file) {
        return (name, object, type) -> {
            FileInformation information = new FileInformation();
            information.setUser("root");
            information.setGroup("root");
            information.setTimestamp(Files.getLastModifiedTime(file, LinkOption.NOFOLLOW_LINKS).toInstant());
            information.setMode(((Integer) Files.getAttribute(file, "unix:mode", LinkOption.NOFOLLOW_LINKS)).shortValue());
            information.setFileFlags(flags(name, Files.isDirectory(file)));
            return information;
        };
    }

    private static Set<FileFlags> flags(String name, boolean directory) {
        if (name.startsWith("/etc/") && !directory) {
            return EnumSet.of(FileFlags.CONFIGURATION, FileFlags.NOREPLACE);
        }
        return DOCUMENTATION.stream().anyMatch(name::startsWith) ? EnumSet.of(FileFlags.DOC) : EnumSet.noneOf(FileFlags.class);
    }
}
