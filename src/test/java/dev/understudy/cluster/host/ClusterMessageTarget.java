package dev.understudy.cluster.host;

import dev.understudy.cluster.file.LogMark;
import dev.understudy.data.json.JsonException;
import dev.understudy.data.json.JsonReader;
import dev.understudy.data.json.JsonToken;
import dev.understudy.data.value.UuidAtom;
import dev.understudy.fuzz.FuzzTarget;
import java.util.List;

/** A member's message beside the log, or the answer to a question about a server's standing. */
public final class ClusterMessageTarget implements FuzzTarget {
    @Override
    public List<byte[]> seeds() {
        return List.of(ClusterMessage.JOIN.with("server", "tcp:192.0.2.1:6643"), Standing.question("server", new LogMark(1, 2, 3, UuidAtom.of(4, 5))),
                Standing.NONE.encode(), new Standing(Standing.Listing.LISTED, Standing.History.CONTAINED, 3, List.of("unix:a", "unix:b")).encode());
    }

    @Override
    public boolean accepts(byte[] input) {
        JsonReader reader = new JsonReader(input);
        Standing standing;
        try {
            if (reader.peek() == JsonToken.OBJECT) {
                reader.beginObject();
                return reader.nextMember() && ClusterMessage.of(reader.name()) != null && !ClusterMessage.words(reader).isEmpty();
            }
            standing = Standing.decode(input);
        } catch (JsonException refused) {
            return false;
        }
        FuzzTarget.check(standing.equals(Standing.decode(standing.encode())), "a standing reads back as it was written");
        return true;
    }
}
