package dev.understudy.cli.migrate;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Which lines of a recorder's instance file remain when it takes its source's place. */
class RecorderHandoverTest {
    @Test
    void noOptionRemainsThatNeedsTheRecordersKeyOrPreventsAPromotion() {
        assertEquals(List.of("# A comment", "--archive-max-age=30d", "-J-Xmx4g"), Stream.of("# A comment", "--archive-max-age=30d", "--private-key=/k",
                "--certificate=/c", "--ca-cert=/a", "--ssl-server-certificates=nb1", "--ssl-admin-certificates=ops", "--follow=ssl:nb1:6641",
                "--replica", "-J-Xmx4g").filter(line -> !RecorderHandover.isOfRecorder(line)).toList());
    }
}
