package dev.understudy.serve.verify;

import dev.understudy.data.json.JsonException;
import dev.understudy.data.json.JsonReader;
import dev.understudy.data.json.JsonWriter;
import dev.understudy.data.value.UuidAtom;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * A question or an answer between two verifiers, as a JSON object. Unknown members are skipped.
 *
 * @param mark the sender's position and digest; null in the answer of a server that has no digest yet
 * @param isUrgent whether an operator waits
 * @param sums in a question: the sender's buckets, if it wants rows compared. Otherwise empty
 * @param totalThere in an answer: the digest at the question's position, or null
 * @param differing in an answer: the buckets that differ at that position; null if they were not compared
 * @param rows in an answer: the hashes of the rows in the first {@link #LISTED_BUCKETS} of those
 * @param isMajority in an answer: whether a majority of the copies has the sender's contents
 * @param dataLimitBytes in an answer: how large the sender's databases may become; else 0
 */
record DigestMessage(LiveDigest.Mark mark, boolean isUrgent, List<Long> sums, Long totalThere, List<Long> differing, Map<String, Long> rows,
        boolean isMajority, long dataLimitBytes) {
    static final int LISTED_BUCKETS = 4;
    static final DigestMessage NOT_READY = question(null, false, List.of());

    static DigestMessage question(LiveDigest.Mark mark, boolean isUrgent, List<Long> sums) {
        return new DigestMessage(mark, isUrgent, sums, null, null, Map.of(), false, 0);
    }

    DigestMessage withDataLimit(long limitBytes) {
        return new DigestMessage(mark, isUrgent, sums, totalThere, differing, rows, isMajority, limitBytes);
    }

    static BitSet listed(List<Long> differing) {
        BitSet buckets = new BitSet();
        differing.stream().limit(LISTED_BUCKETS).forEach(bucket -> buckets.set(Math.floorMod(bucket, Buckets.COUNT)));
        return buckets;
    }

    byte[] encode() {
        JsonWriter out = new JsonWriter().beginObject().name("urgent").value(isUrgent).name("majority").value(isMajority);
        out.name("data_limit").value(dataLimitBytes);
        if (mark != null) {
            out.name("id").value(mark.id().toString()).name("total").value(mark.total());
        }
        if (totalThere != null) {
            out.name("total_there").value(totalThere.longValue());
        }
        write(out, "sums", sums);
        write(out, "differing", differing);
        out.name("rows").beginObject();
        rows.forEach((row, hash) -> out.name(row).value(hash.longValue()));
        return out.endObject().endObject().toByteArray();
    }

    private static void write(JsonWriter out, String name, List<Long> numbers) {
        if (numbers != null) {
            out.name(name).beginArray();
            numbers.forEach(number -> out.value(number.longValue()));
            out.endArray();
        }
    }

    /** @throws JsonException when it is malformed */
    static DigestMessage decode(byte[] text) {
        JsonReader in = new JsonReader(text);
        UuidAtom id = null;
        long total = 0;
        long dataLimitBytes = 0;
        Long totalThere = null;
        boolean isUrgent = false;
        boolean isMajority = false;
        List<Long> sums = List.of();
        List<Long> differing = null;
        Map<String, Long> rows = new TreeMap<>();
        in.beginObject();
        while (in.nextMember()) {
            switch (in.name()) {
                case "id" -> id = UuidAtom.parse(in.readString());
                case "total" -> total = in.readLong();
                case "total_there" -> totalThere = in.readLong();
                case "data_limit" -> dataLimitBytes = in.readLong();
                case "urgent" -> isUrgent = in.readBoolean();
                case "majority" -> isMajority = in.readBoolean();
                case "sums" -> sums = readNumbers(in);
                case "differing" -> differing = readNumbers(in);
                case "rows" -> {
                    for (in.beginObject(); in.nextMember(); ) {
                        rows.put(in.name(), in.readLong());
                    }
                }
                default -> in.skipValue();
            }
        }
        return new DigestMessage(id == null ? null : new LiveDigest.Mark(id, total), isUrgent, sums, totalThere, differing, rows, isMajority, dataLimitBytes);
    }

    private static List<Long> readNumbers(JsonReader in) {
        List<Long> numbers = new ArrayList<>();
        for (in.beginArray(); in.nextElement(); numbers.add(in.readLong())) {
            if (numbers.size() == Buckets.COUNT) {
                throw new JsonException("more than " + Buckets.COUNT + " buckets");
            }
        }
        return numbers;
    }
}
