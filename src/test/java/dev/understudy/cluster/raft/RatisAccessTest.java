package dev.understudy.cluster.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumSet;
import org.junit.jupiter.api.Test;

/** The private parts of Ratis are looked up before a member starts. */
class RatisAccessTest {
    @Test
    void allMatchTheRatisOfThisBuild() throws IOException {
        assertEquals(EnumSet.allOf(RatisAccess.class), RatisAccess.resolveAll(getClass().getClassLoader()).keySet());
        assertTrue(Files.readString(Path.of("pom.xml")).contains("<ratis.version>" + RatisAccess.RATIS_VERSION + "<"), "check each access and its lock");
    }

    @Test
    void anotherRatisIsRefusedByName() {
        ClassLoader other = new ClassLoader(getClass().getClassLoader()) {
            @Override
            protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
                if (name.endsWith(".LeaderStateImpl")) {
                    throw new ClassNotFoundException(name);
                }
                return super.loadClass(name, resolve);
            }
        };
        String message = assertThrows(IOException.class, () -> RatisAccess.resolveAll(other)).getMessage();
        assertTrue(message.contains("is not version " + RatisAccess.RATIS_VERSION) && message.contains("LeaderStateImpl.updateCommit"), message);
    }
}
