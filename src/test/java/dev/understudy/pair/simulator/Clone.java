package dev.understudy.pair.simulator;

import dev.understudy.net.wire.CloseReason;
import dev.understudy.pair.peering.PartnerKeys;

/**
 * A second process with the name and the key of a running backup, which dials that backup's source. It must be refused as long as the backup answers.
 * Once the backup is gone, a clone is the same as a restored disk.
 */
final class Clone {
    private static final int LIFE_MS = 500;
    /** The source admits the clone at first if the backup has been silent for a second. */
    private static final int CALM_BEFORE_MS = 1_500;

    private Clone() {
    }

    static void start(Story story, SimulatedServer original) {
        SimulatedServer source = original.isFollowing() ? story.server(original.participant().roleStatus(original.localMs()).source()) : null;
        if (source == null || !source.isActive()) {
            return;
        }
        String connection = source.peering().connectionTo(original.id());
        long startMs = story.nowMs();
        SimulatedProcess clone = new SimulatedProcess(story, original, "clone at " + startMs,
                new SimulatedHome(original, story.hasSecret(), new PartnerKeys(_ -> { }, () -> { }), () -> null));
        SimulatedSockets.End end = story.sockets().dial(clone, source, refusal -> {
            if (refusal == null && connection != null && story.sockets().isOpen(connection) && story.isCalmSince(startMs - CALM_BEFORE_MS)) {
                story.fail(source.id() + " admits a clone of " + original.id());
            }
        });
        if (end != null) {
            clone.schedule(LIFE_MS, () -> end.close(CloseReason.local("stopped")));
        }
    }
}
