package dev.understudy.serve.verify;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;
import dev.understudy.data.json.JsonException;
import dev.understudy.data.json.JsonRecords;
import dev.understudy.data.value.UuidAtom;
import java.util.BitSet;
import java.util.List;
import java.util.Map;

/**
 * A question or an answer between two verifiers, as a JSON object. Unknown members are skipped.
 *
 * @param id the sender's position; null in the answer of a server that has no digest yet
 * @param total the sender's digest there
 * @param isUrgent whether an operator waits
 * @param sums in a question: the sender's buckets, if it wants rows compared. Otherwise empty
 * @param totalThere in an answer: the digest at the question's position, or null
 * @param differing in an answer: the buckets that differ at that position; null if they were not compared
 * @param rows in an answer: the hashes of the rows in the first {@link #LISTED_BUCKETS} of those
 * @param isMajority in an answer: whether a majority of the copies has the sender's contents
 * @param dataLimitBytes in an answer: how large the sender's databases may become; else 0
 */
record DigestMessage(UuidAtom id, long total, @JsonProperty("urgent") boolean isUrgent, List<Long> sums, Long totalThere,
        @JsonSetter(nulls = Nulls.SET) List<Long> differing, Map<String, Long> rows, @JsonProperty("majority") boolean isMajority,
        @JsonProperty("data_limit") long dataLimitBytes) {
    static final int LISTED_BUCKETS = 4;
    static final DigestMessage NOT_READY = question(null, false, List.of());

    DigestMessage(LiveDigest.Mark mark, boolean isUrgent, List<Long> sums, Long totalThere, List<Long> differing, Map<String, Long> rows, boolean isMajority) {
        this(mark == null ? null : mark.id(), mark == null ? 0 : mark.total(), isUrgent, sums, totalThere, differing, rows, isMajority, 0);
    }

    static DigestMessage question(LiveDigest.Mark mark, boolean isUrgent, List<Long> sums) {
        return new DigestMessage(mark, isUrgent, sums, null, null, Map.of(), false);
    }

    /** Null if the sender has no digest yet. */
    LiveDigest.Mark mark() {
        return id == null ? null : new LiveDigest.Mark(id, total);
    }

    DigestMessage withDataLimit(long limitBytes) {
        return new DigestMessage(id, total, isUrgent, sums, totalThere, differing, rows, isMajority, limitBytes);
    }

    static BitSet listed(List<Long> differing) {
        BitSet buckets = new BitSet();
        differing.stream().limit(LISTED_BUCKETS).forEach(bucket -> buckets.set(Math.floorMod(bucket, Buckets.COUNT)));
        return buckets;
    }

    byte[] encode() {
        return JsonRecords.write(this);
    }

    /** @throws JsonException when it is malformed */
    static DigestMessage decode(byte[] text) {
        DigestMessage message = JsonRecords.read(text, DigestMessage.class);
        if (message.sums.size() > Buckets.COUNT || message.differing != null && message.differing.size() > Buckets.COUNT) {
            throw new JsonException("more than " + Buckets.COUNT + " buckets");
        }
        return message;
    }
}
