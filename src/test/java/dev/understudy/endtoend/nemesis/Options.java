package dev.understudy.endtoend.nemesis;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The command line of the nemesis. {@link #USAGE} describes the fields.
 *
 * @param from equal to {@code build} if there is no upgrade
 * @param other equal to {@code build} if builds are not mixed
 * @param count 0 if the time ends a round
 * @param steps empty, or beginning with the first start
 * @param given the options as they were written
 */
record Options(long seed, Duration duration, long rounds, Duration roundDuration, long count, List<Deployment.Kind> deployments, Path build, Path from,
        Path other, List<String> steps, List<Action> actions, List<Fault> faults, long faultsPerStep, Duration deadline, boolean audits,
        boolean savesCpu, long maintenancePercent, Map<String, String> given) {
    static final String USAGE = """
            usage: nemesis [OPTION...]
              --seed=NUMBER           of the first round; each later round takes the next number (default: random)
              --minutes=NUMBER        run rounds for this long
              --rounds=NUMBER         or run this many (default: one for each deployment)
              --round-seconds=NUMBER  start no step after this time in a round (default 180); upgrades are always completed
              --count=NUMBER          or draw this many steps, which the seed alone determines
              --deployment=NAME,...   the seed of a round selects one of these (default: all)
              --build=DIRECTORY       the built checkout under test (default: this one)
              --from=DIRECTORY        start on this earlier built checkout, and upgrade as the changelog says
              --other=DIRECTORY       move servers back and forth between this built checkout and the one under test
              --actions=ACTION,...    draw only these actions (default: all)
              --faults=FAULT,...      draw only these faults (default: all)
              --faults-per-step=NUMBER  overlap up to this many faults other than disk faults (default 1)
              --maintenance=PERCENT   the share of steps that check readiness, where a deployment has them (default 20)
              --steps=STEP,...        run these steps instead of random ones
              --deadline=SECONDS      for recovery, failover and shutdown (default 15)
              --audit                 also check HTTP probes and exit statuses, and that commands without a fault succeed
              --save-cpu              turn off the optimizing compiler, and slow the clients down between steps
            An option with an empty value is ignored.
            A step is ACTION[:FAULT[:TARGET[:OFFSET_MS[:DURATION_MS]]]]. Each further fault follows after a plus sign.
            The actions from prove-ready on are maintenance. Their FAULT is none or skip, and TARGET is the node that the check of readiness kills.
            deployments: %s
            actions: %s
            faults:  %s
            targets: %s
            OFFSET_MS is the time from the action to the fault. It is negative if the fault comes first.
            """.formatted(Words.all(Deployment.Kind.class), Words.all(Action.class), Words.all(Fault.class), Words.all(Target.class));
    private static final long ROUND_SECONDS = 180;
    private static final long DEADLINE_SECONDS = 15;
    private static final long MAINTENANCE_PERCENT = 20;
    private static final Pattern OPTION = Pattern.compile(
            "--(seed|minutes|rounds|round-seconds|count|deployment|build|from|other|actions|faults|faults-per-step|maintenance|steps|deadline)=(.*)");
    private static final String AUDIT = "--audit";
    private static final String SAVE_CPU = "--save-cpu";

    /** @throws IllegalArgumentException if the command line is wrong */
    static Options parse(String... arguments) {
        Map<String, String> given = new TreeMap<>();
        for (String argument : arguments) {
            Matcher option = OPTION.matcher(argument);
            if (!option.matches() && !argument.equals(AUDIT) && !argument.equals(SAVE_CPU)) {
                throw new IllegalArgumentException("unknown option " + argument);
            }
            if (option.matches() && !option.group(2).isEmpty()) {
                given.put(option.group(1), option.group(2));
            }
        }
        Path build = checkout(given.getOrDefault("build", ""));
        List<Deployment.Kind> deployments = constants(Deployment.Kind.class, given.get("deployment"));
        return new Options(number(given.get("seed"), new Random().nextInt(Integer.MAX_VALUE)), Duration.ofMinutes(number(given.get("minutes"), 0)),
                number(given.get("rounds"), deployments.size()), Duration.ofSeconds(number(given.get("round-seconds"), ROUND_SECONDS)),
                number(given.get("count"), 0), deployments, build, checkout(given.getOrDefault("from", build.toString())),
                checkout(given.getOrDefault("other", build.toString())), given.containsKey("steps") ? parseSteps(given.get("steps")) : List.of(),
                constants(Action.class, given.get("actions")), constants(Fault.class, given.get("faults")), number(given.get("faults-per-step"), 1),
                Duration.ofSeconds(number(given.get("deadline"), DEADLINE_SECONDS)), List.of(arguments).contains(AUDIT), List.of(arguments).contains(SAVE_CPU),
                number(given.get("maintenance"), MAINTENANCE_PERCENT), given);
    }

    private static List<String> parseSteps(String text) {
        List<String> steps = List.of((text.startsWith("begin") ? text : "begin," + text).split(","));
        Situation situation = Situation.NEW;
        for (String step : steps) {
            Action action = Step.parse(step, new Random()).action();
            if (action.before != situation) {
                throw new IllegalArgumentException("'" + step + "' needs the situation " + Words.of(action.before) + ", not " + Words.of(situation));
            }
            situation = action.after;
        }
        return steps;
    }

    private static long number(String text, long otherwise) {
        return text == null ? otherwise : Long.parseLong(text);
    }

    private static <E extends Enum<E>> List<E> constants(Class<E> type, String words) {
        return words == null ? List.of(type.getEnumConstants()) : Stream.of(words.split(",")).map(word -> Words.parse(type, word)).toList();
    }

    private static Path checkout(String directory) {
        Path path = Path.of(directory).toAbsolutePath().normalize();
        if (!Files.exists(path.resolve("target/understudy.jar"))) {
            throw new IllegalArgumentException(path + " is not a built checkout");
        }
        return path;
    }

    /** Whether a round may include maintenance. Only then do nodes use host names, and a cluster a secret. */
    boolean hasMaintenance() {
        return steps.isEmpty() ? maintenancePercent > 0 && actions.stream().anyMatch(Action::isMaintenance)
                : steps.stream().anyMatch(step -> Step.parse(step, new Random()).action().isMaintenance());
    }

    boolean mixesBuilds() {
        return !other.equals(build);
    }

    /** The command that runs one round again. */
    String replay(Deployment.Kind kind, long roundSeed) {
        return "src/test/bin/nemesis --seed=" + roundSeed + " --deployment=" + Words.of(kind) + (audits ? " " + AUDIT : "") + (savesCpu ? " " + SAVE_CPU : "")
                + given.keySet().stream().filter(name -> !Set.of("seed", "deployment", "minutes", "rounds").contains(name))
                        .map(name -> " --" + name + "=" + given.get(name)).collect(Collectors.joining());
    }
}
