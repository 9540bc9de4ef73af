package dev.understudy.cli.agent;

import dev.understudy.cli.TextFiles;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Turns the server's ranking into promotion scores. The active server sets those of all nodes. Without one, each server sets its own.
 *
 * <p>The file {@code told} has the last published order. The file {@code settled} lists rankings that need nothing new, which lets the monitor skip the JVM.
 */
final class PromotionScores {
    private static final int ACTIVE_SCORE = 1_000;
    /** Of the best backup; each further one gets one less. */
    private static final int BACKUP_SCORE = 100;
    private static final int FORCED_SCORE = 1;
    /** An active server gives way only after this time, or the role would circle among servers that all fail soon after their promotion. */
    private static final Duration ACTIVE_MINIMUM = Duration.ofMinutes(5);

    private final Pacemaker pacemaker;
    private final String node;
    private final Path directory;
    private final boolean isAsync;

    PromotionScores(Pacemaker pacemaker, String node, Path directory, boolean isAsync) {
        this.pacemaker = pacemaker;
        this.node = node;
        this.directory = directory;
        this.isAsync = isAsync;
    }

    /**
     * Returns the node to which an active server gives way, or null.
     *
     * @param ranking the reply to {@code understudy/ranking}: the role, the active server, and the candidates from the best on
     */
    String publish(String ranking) {
        List<String> words = List.of(ranking.split(" "));
        boolean isActive = words.getFirst().equals("active");
        List<String> candidates = new ArrayList<>(words.subList(2, words.size()));
        // The outcome of these states depends on the time, or on an operator.
        boolean isOpen = isActive ? candidates.indexOf(node) != 0 : candidates.isEmpty();
        if (isActive && isOpen && !hasBeenActiveLongEnough()) {
            candidates.remove(node);
            candidates.addFirst(node);
        }
        List<String> order = Stream.concat(isActive ? Stream.of("active") : Stream.of(words.getFirst(), "-"), candidates.stream()).toList();
        boolean isNews = candidates.isEmpty() || !isTold(order);
        if (isNews) {
            TextFiles.delete(directory.resolve("settled"));
            if (isActive) {
                publishAll(candidates);
            } else {
                publishOwn(candidates.indexOf(node));
            }
            TextFiles.write(directory.resolve("told"), List.of(String.join(" ", order)));
        }
        if (!isOpen) {
            TextFiles.append(directory.resolve("settled"), List.of(ranking));
        }
        return isNews && isActive && candidates.indexOf(node) != 0 ? candidates.stream().findFirst().orElse(null) : null;
    }

    private boolean hasBeenActiveLongEnough() {
        long promotedMs = directory.resolve("active").toFile().lastModified();
        return promotedMs != 0 && System.currentTimeMillis() - promotedMs > ACTIVE_MINIMUM.toMillis();
    }

    /** Backups in sync change places all the time, which means nothing. With {@code async}, the first has lost least. */
    private boolean isTold(List<String> order) {
        List<String> told = List.of(String.join("", TextFiles.read(directory.resolve("told"))).split(" "));
        return told.equals(order) || !isAsync && told.size() == order.size() && told.containsAll(order) && told.get(1).equals(order.get(1));
    }

    private void publishAll(List<String> candidates) {
        for (int place = 0; place < candidates.size(); place++) {
            pacemaker.setScore(candidates.get(place), place == 0 ? ACTIVE_SCORE : BACKUP_SCORE - (place - 1));
        }
        Set<String> members = pacemaker.members().keySet();
        members.stream().filter(member -> !candidates.contains(member)).forEach(member -> pacemaker.setScore(member, null));
        // A forced promotion is meant for one outage, not for a later one.
        pacemaker.clearForced(members);
    }

    private void publishOwn(int place) {
        if (place >= 0) {
            pacemaker.setScore(node, BACKUP_SCORE - place);
        } else {
            pacemaker.setScore(node, pacemaker.isForced(node) ? Integer.valueOf(FORCED_SCORE) : null);
        }
    }
}
