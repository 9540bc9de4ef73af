package dev.understudy.bench;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * The command line.
 *
 * @param works what to measure
 * @param servers what to measure it on
 * @param rounds how many rounds a work has, or 0 for what each work wants
 * @param directory where databases and sockets go; its path must be short, since the name of a unix socket must be
 */
record Options(List<Work> works, List<ServerKind> servers, int rounds, Path directory) {
    private static final String USAGE = """
            usage: bench [--rows=NAME,...] [--servers=ours,peer] [--rounds=N] [--ours=PROGRAM] [--peer=PROGRAM]
                         [--ours-jvm-options=OPTIONS] [--directory=DIR]
            rows: %s""";

    /** How to call a benchmark of these works. */
    static String usage(List<Work> all) {
        return USAGE.formatted(String.join(", ", all.stream().map(Work::name).toList()));
    }

    /**
     * Reads the command line.
     *
     * @param all what can be measured
     * @throws IllegalArgumentException if it is wrong, saying what
     */
    static Options parse(List<String> arguments, List<Work> all) {
        List<Work> works = all;
        List<String> names = List.of(ServerKind.OURS, ServerKind.PEER);
        int rounds = 0;
        String ours = "appliance/bin/ovsdb-server";
        String peer = "/usr/sbin/ovsdb-server";
        String jvmOptions = "";
        Path directory = Path.of("/tmp");
        for (String argument : arguments) {
            int equals = argument.indexOf('=');
            String name = equals < 0 ? argument : argument.substring(0, equals);
            String value = argument.substring(equals + 1);
            if (equals > 0 && value.isEmpty()) {
                continue;
            }
            switch (name) {
                case "--rows" -> works = works(value, all);
                case "--servers" -> names = List.of(value.split(","));
                case "--rounds" -> rounds = Integer.parseInt(value);
                case "--ours" -> ours = value;
                case "--peer" -> peer = value;
                case "--ours-jvm-options" -> jvmOptions = value;
                case "--directory" -> directory = Path.of(value);
                default -> throw new IllegalArgumentException("unknown option " + argument);
            }
        }
        List<ServerKind> servers = new ArrayList<>();
        for (String name : names) {
            servers.add(switch (name) {
                case ServerKind.OURS -> new ServerKind(ServerKind.OURS, Path.of(ours).toAbsolutePath(), jvmOptions);
                case ServerKind.PEER -> new ServerKind(ServerKind.PEER, Path.of(peer).toAbsolutePath(), "");
                default -> throw new IllegalArgumentException("unknown server " + name);
            });
        }
        return new Options(works, servers, rounds, directory);
    }

    private static List<Work> works(String names, List<Work> all) {
        return Arrays.stream(names.split(",")).map(name -> all.stream().filter(work -> work.name().equals(name)).findFirst()
                .orElseThrow(() -> new IllegalArgumentException("unknown row " + name))).toList();
    }
}
