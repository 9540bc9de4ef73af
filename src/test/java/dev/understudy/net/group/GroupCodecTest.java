package dev.understudy.net.group;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Heartbeats as bytes: the same on arrival, never larger than they may be, and nothing but an IOException for anything else. */
class GroupCodecTest {
    @Test
    void whatIsPublishedArrives() throws IOException {
        for (Heartbeat heartbeat : List.of(new Heartbeat(-1, Lab.publication("a", Long.MAX_VALUE, "a", 1L << 40), Set.of("b", "c"), false),
                new Heartbeat(2, Publication.NONE, Set.of(), true))) {
            assertEquals(heartbeat, decode(GroupCodec.encode(heartbeat)));
        }
        Greeting greeting = new Greeting("a", 7, List.of("a=h:1", "b=h:2"), "b");
        assertEquals(greeting, GroupCodec.greeting(GroupCodec.encode(greeting)));
    }

    @Test
    void whatIsTooLongIsCutBetweenCharacters() throws IOException {
        String text = "x" + "\u20ac".repeat(DatabaseReport.TEXT_LIMIT_BYTES);
        DatabaseReport report = new DatabaseReport(text, DatabaseReport.Role.BACKUP, text, 1, text, 1, 1, false, text, Health.BROKEN, text, 1, text,
                text, true);
        Publication large = new Publication(Collections.nCopies(100, text), text, Collections.nCopies(1_000, report));
        byte[] bytes = encode(large);
        Publication arrived = decode(bytes).publication();
        assertEquals(Publication.DATABASES_LIMIT, arrived.databases().size());
        assertEquals(Publication.REMOTES_LIMIT, arrived.remotes().size());
        assertEquals("x" + "\u20ac".repeat((DatabaseReport.TEXT_LIMIT_BYTES - 1) / 3), arrived.databases().getLast().reason());
    }

    @Test
    void aTruncatedMessageIsRefused() throws IOException {
        byte[] whole = encode(Lab.publication("b", 1, "a", 1));
        for (int length = 0; length < whole.length; length++) {
            byte[] cut = java.util.Arrays.copyOf(whole, length);
            assertThrows(IOException.class, () -> decode(cut), "cut to " + length);
        }
    }

    /** Messages have no checksum, so damage to a value goes unnoticed. It must not cause an unchecked exception or an unusable publication. */
    @Test
    void aDamagedByteIsRefusedOrGivesAPublicationThatCanBeSent() throws IOException {
        byte[] whole = encode(Lab.publication("b", 1, "a", 1));
        for (int offset = 0; offset < whole.length; offset++) {
            for (int value = 0; value <= 0xff; value++) {
                byte[] damaged = whole.clone();
                damaged[offset] = (byte) value;
                Publication accepted;
                try {
                    accepted = decode(damaged).publication();
                } catch (IOException refused) {
                    continue;
                }
                assertEquals(accepted, decode(encode(accepted)).publication(), "byte " + offset + " set to " + value);
            }
        }
    }

    @Test
    void aFieldOutOfRangeIsRefusedWithItsValue() {
        assertEquals("the message has 255 entries, but the limit is " + Publication.REMOTES_LIMIT, refusal(-1));
        assertEquals("a string of 65535 bytes in the message is too long", refusal(1, -1, -1));
        assertEquals("the message has 255 entries, but the limit is " + Publication.DATABASES_LIMIT, refusal(0, 0, 0, -1));
        assertEquals("the message contains the unknown type code 9", refusal(0, 0, 0, 1, 0, 0, 9));
    }

    /** @param rest the bytes after the run */
    private static String refusal(int... rest) {
        ByteBuffer message = ByteBuffer.allocate(Long.BYTES + rest.length).putLong(1);
        IntStream.of(rest).forEach(value -> message.put((byte) value));
        return assertThrows(IOException.class, () -> decode(message.array())).getMessage().replace("; run the same release on all members", "");
    }

    @Test
    void listsOfMembersAreChecked() throws GroupException {
        assertEquals(List.of(new MemberAddress("a", "192.0.2.1", 6650), new MemberAddress("b", "2001:db8::1", 6650)),
                MemberAddress.parse("a=192.0.2.1:6650, b=[2001:db8::1]:6650"));
        assertEquals("b=[2001:db8::1]:6650", MemberAddress.parse("b=[2001:db8::1]:6650").getFirst().toString());
        refused("a=h:1,a=h:2", "member a is listed twice");
        refused("a=h:1,b=h:1", "members a and b have the same address h:1");
        refused("a", "\"a\" is not NAME=HOST:PORT");
        refused("a=h", "\"a=h\" is not NAME=HOST:PORT");
        refused("", "\"\" is not NAME=HOST:PORT");
        refused("a=h:0", "\"a=h:0\": \"0\" is not a port");
        refused("a=tcp:h:1", "\"a=tcp:h:1\" is not NAME=HOST:PORT; leave out \"tcp:\"");
        refused("a=::1:2", "\"a=::1:2\": an IPv6 address must be in brackets, as in NAME=[ADDRESS]:PORT");
        refused("a b=h:1", "\"a b\" cannot be a member's name: use at most 64 letters, digits, dots, hyphens and underscores");
        refused("group=h:1", "\"group\" cannot be a member's name: it is a reserved word in --sync-from");
    }

    private static void refused(String list, String message) {
        assertEquals(message, assertThrows(GroupException.class, () -> MemberAddress.parse(list)).getMessage());
    }

    private static byte[] encode(Publication publication) {
        return GroupCodec.encode(new Heartbeat(1, publication, Set.of("c"), false));
    }

    private static Heartbeat decode(byte[] bytes) throws IOException {
        return GroupCodec.heartbeat(bytes);
    }
}
