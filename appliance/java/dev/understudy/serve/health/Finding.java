package dev.understudy.serve.health;

import dev.understudy.base.vlog.PlainText;
import dev.understudy.data.json.JsonWriter;
import dev.understudy.net.group.Health;
import dev.understudy.serve.role.Remedy;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;

/**
 * Something about a database that an operator should know.
 *
 * @param name the server, remote or file concerned, if the code can apply to several; otherwise empty
 * @param health how bad it is; {@link Health#GOOD} when nothing is the matter any more, and somebody should see what is left of it
 * @param reason what is so, in words
 * @param remedy what to do about it; empty when it needs nobody
 * @param sinceMs since when it is known, in ms since 1970; 0 when it was not remembered
 */
public record Finding(FindingCode code, String name, Health health, String reason, Remedy remedy, long sinceMs) {
    public Finding(FindingCode code, String name, Health health, String reason, Remedy remedy) {
        this(code, name, health, reason, remedy, 0);
    }

    public Finding(FindingCode code, Health health, String reason, Remedy remedy) {
        this(code, "", health, reason, remedy);
    }

    /** For advice without a command. */
    public Finding(FindingCode code, String name, Health health, String reason, String advice) {
        this(code, name, health, reason, Remedy.of(advice));
    }

    /** For advice without a command. */
    public Finding(FindingCode code, Health health, String reason, String advice) {
        this(code, health, reason, Remedy.of(advice));
    }

    /** Identifies the finding for as long as it lasts, while the reason and the code may change. */
    public String subject() {
        return code.subject(name);
    }

    public Finding since(long ms) {
        return new Finding(code, name, health, reason, remedy, ms);
    }

    /** The reason, and since when it is so. */
    public String dated() {
        return reason + (sinceMs == 0 ? "" : ", since " + Instant.ofEpochMilli(sinceMs).truncatedTo(ChronoUnit.SECONDS));
    }

    /** For a status: the finding, and below it what to do. */
    public String lines() {
        String first = "  " + (health == Health.GOOD ? "note" : health.word()) + ": " + dated();
        return PlainText.lines(remedy.isEmpty() ? List.of(first) : List.of(first, "    " + remedy)) + codeLine();
    }

    /** The code has its own line, after the others, because scripts match those from start to end. */
    public String codeLine() {
        return "    code: " + code + "\n";
    }

    public static Health worst(Collection<Finding> findings) {
        return findings.stream().map(Finding::health).max(Comparator.naturalOrder()).orElse(Health.GOOD);
    }

    /** Writes the member {@code findings} of a JSON object. */
    public static void write(JsonWriter out, Collection<Finding> findings) {
        out.name("findings").beginArray();
        for (Finding finding : findings) {
            out.beginObject().name("health").value(finding.health.word()).name("reason").value(finding.reason)
                    .name("remedy").value(finding.remedy.toString()).name("commands").beginArray();
            for (List<String> command : finding.remedy.commands()) {
                out.beginArray();
                command.forEach(out::value);
                out.endArray();
            }
            out.endArray().name("since_ms").value(finding.sinceMs).name("code").value(finding.code.name()).endObject();
        }
        out.endArray();
    }

    /** All of it in one line. */
    @Override
    public String toString() {
        return PlainText.line(dated() + (remedy.isEmpty() ? "" : "; " + remedy));
    }
}
