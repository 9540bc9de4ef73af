package dev.understudy.net.group;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Silence is counted in checks, so that no pause of this process counts against another member. */
class FailureDetectorTest {
    private static final int CHECKS = FailureDetector.SILENCE_LIMIT_MS / FailureDetector.HEARTBEAT_MS;

    private final List<String> silent = new ArrayList<>();

    @Test
    void aMemberIsReportedWhileItHasMissedEveryCheckOfTheLimit() throws GroupException {
        FailureDetector detector = new FailureDetector(GroupSettings.of("b", "a=h1:1,b=h2:1,c=h3:1", Path.of("secret")), silent::add);
        for (int i = 0; i < CHECKS; i++) {
            detector.heard("a");
            detector.check();
        }
        assertEquals(List.of(), silent);
        detector.check();
        assertEquals(List.of("c"), silent);
        detector.heard("c");
        detector.check();
        assertEquals(List.of("c"), silent, "one heartbeat ends the silence");
    }
}
