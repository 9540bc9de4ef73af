package dev.understudy.serve.readiness;

import dev.understudy.data.json.JsonWriter;
import dev.understudy.net.group.Health;
import dev.understudy.serve.health.Finding;
import dev.understudy.serve.health.HealthJudgement;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** The result of {@code understudy check} for one process: its health, and how its settings compare with those of the other members. */
public final class CheckReport {
    private final Map<String, HealthJudgement> parts;
    private final Profile own;
    private final SortedMap<String, Profile> peers;
    private final List<Finding> differences = new ArrayList<>();

    /** @param parts the health of each database, or of a whole process that serves none; called after the probes have run */
    public CheckReport(ReadinessWatch watch, Supplier<Map<String, HealthJudgement>> parts) {
        watch.runAll();
        this.parts = new TreeMap<>(parts.get());
        this.own = watch.profile(Probe.ALL);
        this.peers = watch.peers();
        peers.forEach((peer, other) -> own.settings().keySet().forEach(setting -> own.difference(setting, peer, other).ifPresent(differences::add)));
    }

    private Health health() {
        return Finding.worst(Stream.concat(parts.values().stream().flatMap(part -> part.findings().stream()), differences.stream()).toList());
    }

    /** A line with the health, followed by the report. */
    public String reply(boolean isJson) {
        return health().word() + "\n" + (isJson ? json() : text());
    }

    private String text() {
        StringBuilder out = new StringBuilder();
        parts.forEach((name, part) -> {
            out.append(name).append(": ").append(Finding.worst(part.findings()).word()).append('\n');
            part.findings().forEach(finding -> out.append(finding.lines()));
            out.append(part.resilience().line());
        });
        if (!peers.isEmpty()) {
            out.append("version and settings: ").append(differences.isEmpty() ? "the same on " + String.join(", ", peers.keySet()) : "different").append('\n');
            differences.forEach(finding -> out.append(finding.lines()));
        }
        return out.toString();
    }

    private String json() {
        JsonWriter out = new JsonWriter().beginObject().name("health").value(health().word()).name("checked").beginArray();
        parts.forEach((name, part) -> {
            out.beginObject().name("name").value(name).name("health").value(Finding.worst(part.findings()).word());
            part.resilience().write(out);
            Finding.write(out, part.findings());
            out.endObject();
        });
        out.endArray().name("settings").raw(own.withoutOffer().encode().getBytes(StandardCharsets.UTF_8)).name("members").beginObject();
        peers.forEach((peer, profile) -> out.name(peer).raw(profile.withoutOffer().encode().getBytes(StandardCharsets.UTF_8)));
        Finding.write(out.endObject(), differences);
        return new String(out.endObject().toByteArray(), StandardCharsets.UTF_8);
    }
}
