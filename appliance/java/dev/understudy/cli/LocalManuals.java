package dev.understudy.cli;

import dev.understudy.cli.manual.Manual;
import java.util.Map;

/** What a program's manual says on this machine: the help, with the directories that are in force. */
public final class LocalManuals {
    private LocalManuals() {
    }

    /**
     * What {@code --help} prints.
     *
     * @param manual the name of the manual, such as {@code ovsdb-tool}
     * @param program the name under which the program was called
     */
    public static String of(String manual, String program, DefaultDirectories directories) {
        return Manual.of(manual).help(values(program, directories));
    }

    /** What {@code --help} prints of one command. */
    public static String of(String manual, String program, DefaultDirectories directories, String command) {
        return Manual.of(manual).help(values(program, directories), command);
    }

    /** The man page, with the directories of an environment that says nothing. */
    public static String page(String manual) {
        return Manual.of(manual).page(values(manual, new DefaultDirectories(Map.of())));
    }

    /** What stands for each name in braces in a manual. */
    private static Map<String, String> values(String program, DefaultDirectories directories) {
        return Map.of(Manual.PROGRAM, program,
                "rundir", directories.run().toString(),
                "logdir", directories.log().toString(),
                "dbdir", directories.database().toString(),
                "pkgdatadir", directories.packageData().toString(),
                "database", directories.defaultDatabase().toString(),
                "schema", directories.defaultSchema().toString());
    }
}
