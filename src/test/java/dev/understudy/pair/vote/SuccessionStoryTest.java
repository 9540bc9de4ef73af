package dev.understudy.pair.vote;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.understudy.pair.vote.SuccessionStory.Change;
import dev.understudy.pair.vote.SuccessionStory.Member;
import dev.understudy.support.Seed;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Many worlds, each from a seed: who is gone is replaced soon, who is well is left alone, and in the end there is peace. */
@Tag("long")
class SuccessionStoryTest {
    private static final long STORIES = 300;
    private static final long PAUSE_MS = 10_000;
    private static final int TROUBLES = 30;
    /** A reason to replace the active server is no older: what was answered a while ago, and a promotion that had to wait for the register. */
    private static final long REASON_LIMIT_MS = 6_000;
    private static final long CALM_LIMIT_MS = 20_000;

    private static void tellMany(Consumer<SuccessionStory> course) {
        long first = Seed.of(SuccessionStoryTest.class);
        for (long seed = first; seed < first + STORIES; seed++) {
            SuccessionStory story = new SuccessionStory(seed, 2 + (int) (seed % 2), 1 + (int) (seed % 2), PAUSE_MS);
            try {
                course.accept(story);
            } catch (AssertionError | RuntimeException e) {
                throw new AssertionError(e.getMessage() + "\n" + Seed.replay(SuccessionStoryTest.class, seed) + "\n" + story.trace, e);
            }
        }
    }

    private static Member activeAfterTheBeginning(SuccessionStory story) {
        story.play(20_000);
        assertEquals(1, story.changes.size(), "one begins, and stays");
        return story.members.get(story.register.epoch().active().name());
    }

    @Test
    void whoHasEndedIsReplacedWithinAMoment() {
        tellMany(story -> {
            Member active = activeAfterTheBeginning(story);
            story.kill(active);
            story.play(1_000);
            assertEquals(2, story.changes.size(), "nobody took its place in a second");
            story.play(30_000);
            assertEquals(2, story.changes.size(), "one takes its place, and no other after it");
        });
    }

    @Test
    void whoFallsSilentIsReplacedSoon() {
        tellMany(story -> {
            Member active = activeAfterTheBeginning(story);
            story.all().stream().filter(other -> other != active).forEach(other -> story.cut(active, other));
            story.play(4_500);
            assertEquals(2, story.changes.size(), "nobody took its place in time");
            story.reconnect(active);
            story.play(30_000);
            assertEquals(2, story.changes.size(), "it comes back as a backup, and changes nothing");
        });
    }

    @Test
    void oneBadLinkDeposesNobody() {
        tellMany(story -> {
            Member active = activeAfterTheBeginning(story);
            List<Member> others = story.all().stream().filter(other -> other != active).toList();
            story.cut(active, others.get(story.random.nextInt(others.size())));
            story.play(60_000);
            assertEquals(1, story.changes.size(), "a majority reached it all the time");
        });
    }

    @Test
    void inTheEndThereIsPeace() {
        tellMany(story -> {
            activeAfterTheBeginning(story);
            for (int i = 0; i < TROUBLES; i++) {
                trouble(story);
                story.play(story.random.nextInt(50, 4_000));
            }
            story.say("all is well again");
            for (Member member : story.all()) {
                mend(story, member);
            }
            story.play(CALM_LIMIT_MS);
            int changes = story.changes.size();
            story.play(60_000);
            assertEquals(changes, story.changes.size(), "there is no peace");
            assertEquals(1, story.all().stream().filter(member -> member.state == SuccessionView.State.ACTIVE).count(), "so many are active");
            assertTrue(story.register.inSync().size() > 1, "no backup is in sync");
            for (Change change : story.changes.subList(1, changes)) {
                assertTrue(change.atMs() - change.unwellMs() <= REASON_LIMIT_MS, "replaced although it was well: " + change);
            }
        });
    }

    private static void mend(SuccessionStory story, Member member) {
        if (!member.isUp) {
            story.start(member, PAUSE_MS);
        } else if (member.isStopped) {
            story.goOn(member);
        }
        if (!member.cutOff.isEmpty()) {
            story.reconnect(member);
        }
    }

    private static void trouble(SuccessionStory story) {
        List<Member> all = List.copyOf(story.all());
        Member member = all.get(story.random.nextInt(all.size()));
        Member other = all.get(story.random.nextInt(all.size()));
        switch (story.random.nextInt(6)) {
            case 0 -> {
                if (member.isUp) {
                    story.kill(member);
                }
            }
            case 1 -> {
                if (member.runs()) {
                    story.stop(member);
                }
            }
            case 2 -> all.stream().filter(each -> each != member).forEach(each -> story.cut(member, each));
            case 3 -> {
                if (member != other) {
                    story.cut(member, other);
                }
            }
            default -> mend(story, member);
        }
    }
}
