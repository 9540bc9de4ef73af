package dev.understudy.cli.instance;

import dev.understudy.cli.FatalException;
import dev.understudy.cli.ProgramRunner;
import dev.understudy.store.disk.IoErrors;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.UserPrincipalLookupService;
import java.util.List;
import java.util.stream.Stream;

/** The account under which servers run: the user that the packages make, if root sets them up; else whoever does. */
public final class ServiceAccount {
    private static final String USER = "understudy";

    private final ProgramRunner programs;
    private final boolean isOther;

    /** @throws FatalException when root has no such user */
    public ServiceAccount(ProgramRunner programs) {
        this.programs = programs;
        try {
            isOther = Files.getAttribute(Path.of("/proc/self"), "unix:uid").equals(0);
            if (isOther) {
                users().lookupPrincipalByName(USER);
            }
        } catch (IOException e) {
            throw new FatalException("the service account " + USER + " does not exist; install the Understudy package, which creates it");
        }
    }

    private ServiceAccount(ProgramRunner programs, boolean isOther) {
        this.programs = programs;
        this.isOther = isOther;
    }

    /** The account of a server that has made a file. One that was started by hand may not have the service account. */
    public static ServiceAccount ofOwner(Path file, ProgramRunner programs) {
        try {
            return Files.getOwner(file).getName().equals(USER) ? new ServiceAccount(programs) : new ServiceAccount(programs, false);
        } catch (IOException stopped) {
            return new ServiceAccount(programs, false);
        }
    }

    /** Whether this process runs as root. */
    public boolean isRoot() {
        return isOther;
    }

    private static UserPrincipalLookupService users() {
        return Path.of("/").getFileSystem().getUserPrincipalLookupService();
    }

    /** Whether it may read a file. */
    public boolean mayRead(Path file) {
        return isOther ? succeeds("-r", file) : Files.isReadable(file);
    }

    /** Whether it may write to a directory. */
    public boolean mayWrite(Path directory) {
        return isOther ? succeeds("-w", directory) : Files.isWritable(directory);
    }

    /** Whether it may open the files of a directory. */
    public boolean maySearch(Path directory) {
        return isOther ? succeeds("-x", directory) : Files.isExecutable(directory);
    }

    private boolean succeeds(String test, Path file) {
        return programs.succeeds(command(List.of("test", test, file.toString())));
    }

    /** Makes a command run under it. */
    public List<String> command(List<String> words) {
        return !isOther ? words : Stream.concat(Stream.of("setpriv", "--reuid=" + USER, "--regid=" + USER, "--init-groups"), words.stream()).toList();
    }

    /** Gives it a file or a directory, but not the target of a link, which it may have made itself. */
    public void own(Path file) {
        if (isOther && Files.exists(file)) {
            try {
                PosixFileAttributeView view = Files.getFileAttributeView(file, PosixFileAttributeView.class, LinkOption.NOFOLLOW_LINKS);
                view.setOwner(users().lookupPrincipalByName(USER));
                view.setGroup(users().lookupPrincipalByGroupName(USER));
            } catch (IOException e) {
                throw new FatalException("cannot change the owner of " + file + " to " + USER + ": " + IoErrors.reason(e)
                        + "; the server runs as that user, so check that the file system lets root change owners");
            }
        }
    }
}
