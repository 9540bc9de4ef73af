package dev.understudy.endtoend.nemesis;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The command line of the nemesis. {@link #USAGE} describes the fields.
 *
 * @param from equal to {@code build} if there is no upgrade
 */
record Options(long seed, Duration duration, Duration roundDuration, List<Deployment.Kind> deployments, Path build, Path from, List<String> steps,
        List<Action> actions, List<Fault> faults) {
    static final String USAGE = """
            usage: nemesis [OPTION...]
              --seed=NUMBER           of the first round; each later round takes the next number (default: random)
              --minutes=NUMBER        run rounds for this long (default: one round for each deployment)
              --round-seconds=NUMBER  start no step after this time in a round (default 180); upgrades are always completed
              --deployment=NAME,...   %s (default: all)
              --build=DIRECTORY       the built checkout under test (default: this one)
              --from=DIRECTORY        start on this earlier built checkout, and upgrade one server at a time
              --actions=ACTION,...    draw only these actions (default: all)
              --faults=FAULT,...      draw only these faults (default: all)
              --steps=STEP,...        run these steps instead of random ones; a step is ACTION:FAULT[:TARGET[:OFFSET_MS]]
            An option with an empty value is ignored.
            actions: %s
            faults:  %s
            targets: %s
            OFFSET_MS is the time from the action to the fault. It is negative if the fault comes first.
            """.formatted(Words.all(Deployment.Kind.class), Words.all(Action.class), Words.all(Fault.class), Words.all(Target.class));
    private static final long ROUND_SECONDS = 180;
    private static final Pattern OPTION = Pattern.compile("--(seed|minutes|round-seconds|deployment|build|from|actions|faults|steps)=(.*)");

    /** @throws IllegalArgumentException if the command line is wrong */
    static Options parse(String... arguments) {
        Map<String, String> given = new HashMap<>();
        for (String argument : arguments) {
            Matcher option = OPTION.matcher(argument);
            if (!option.matches()) {
                throw new IllegalArgumentException("unknown option " + argument);
            }
            if (!option.group(2).isEmpty()) {
                given.put(option.group(1), option.group(2));
            }
        }
        Path build = checkout(given.getOrDefault("build", ""));
        List<String> steps = given.containsKey("steps") ? List.of(given.get("steps").split(",")) : List.of();
        steps.forEach(step -> Step.parse(step, new Random()));
        return new Options(number(given.get("seed"), new Random().nextInt(Integer.MAX_VALUE)), Duration.ofMinutes(number(given.get("minutes"), 0)),
                Duration.ofSeconds(number(given.get("round-seconds"), ROUND_SECONDS)), constants(Deployment.Kind.class, given.get("deployment")), build,
                given.containsKey("from") ? checkout(given.get("from")) : build, steps, constants(Action.class, given.get("actions")),
                constants(Fault.class, given.get("faults")));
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

    private static <E extends Enum<E>> String restriction(String option, List<E> chosen, E[] all) {
        return chosen.equals(List.of(all)) ? "" : " --" + option + "=" + chosen.stream().map(Words::of).collect(Collectors.joining(","));
    }

    /** The command that runs one round again. */
    String replay(Deployment.Kind kind, long roundSeed) {
        return "src/test/bin/nemesis --seed=" + roundSeed + " --deployment=" + Words.of(kind) + " --build=" + build
                + (from.equals(build) ? "" : " --from=" + from)
                + restriction("actions", actions, Action.values()) + restriction("faults", faults, Fault.values())
                + (steps.isEmpty() ? " --round-seconds=" + roundDuration.toSeconds() : " --steps=" + String.join(",", steps));
    }
}
