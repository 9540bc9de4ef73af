package dev.understudy.serve.readiness;

import dev.understudy.data.json.JsonReader;
import dev.understudy.data.json.JsonWriter;
import dev.understudy.net.group.Health;
import dev.understudy.serve.health.Finding;
import dev.understudy.serve.health.FindingCode;
import dev.understudy.serve.role.VoterTrouble;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * What a server tells the servers that probe it.
 *
 * @param settings those that should be equal on all servers that have them
 * @param fault why it could not do its part in a failover; empty if it could
 * @param offer null unless it could take another server's clients
 */
public record Profile(SortedMap<String, String> settings, String fault, Offer offer) {
    public static final String VERSION = "version";
    public static final String FAILOVER = "--failover";

    private static final String FAULT = "fault";
    private static final String OFFER = "offer";
    /** A longer offer, with hundreds of remotes, is left out, because a probe reads at most 64 kB. */
    private static final int OFFER_LIMIT_CHARACTERS = 16_000;

    /** Anything but a JSON object is the answer of a server without a profile, such as Open vSwitch's or one that is starting. */
    public static Profile decode(String text) {
        SortedMap<String, String> settings = new TreeMap<>(Map.of(VERSION, "unknown"));
        if (text.startsWith("{")) {
            JsonReader in = new JsonReader(text.getBytes(StandardCharsets.UTF_8));
            for (in.beginObject(); in.nextMember(); ) {
                settings.put(in.name(), in.readString());
            }
        }
        String offer = settings.remove(OFFER);
        return new Profile(settings, Objects.requireNonNullElse(settings.remove(FAULT), ""), offer == null ? null : Offer.decode(offer));
    }

    /** For a client that has not proved a secret, and could use its fingerprint to guess it. */
    public Profile withoutSecrets() {
        SortedMap<String, String> rest = new TreeMap<>(settings);
        rest.keySet().removeIf(setting -> setting.endsWith("-secret"));
        return new Profile(rest, fault, offer);
    }

    /** @param trouble of this process's voter, or null */
    public Profile orFault(VoterTrouble trouble) {
        return trouble == null || !fault.isEmpty() ? this : new Profile(settings, trouble.reason(), offer);
    }

    public String encode() {
        JsonWriter out = new JsonWriter().beginObject().name(FAULT).value(fault);
        settings.forEach((name, value) -> out.name(name).value(value));
        // A string, like every value that decode() reads.
        Optional.ofNullable(offer).map(Offer::encode).filter(text -> text.length() <= OFFER_LIMIT_CHARACTERS).ifPresent(text -> out.name(OFFER).value(text));
        return new String(out.endObject().toByteArray(), StandardCharsets.UTF_8);
    }

    /** A difference by which the other server would not take over, or would then refuse writes. */
    Optional<Finding> conflict(String peer, Profile other) {
        return settings.keySet().stream().filter(setting -> setting.equals(FAILOVER) || other.settings.getOrDefault(setting, "").startsWith("sync-strict"))
                .flatMap(setting -> difference(setting, peer, other).stream()).findFirst();
    }

    /** For a server that need not take over. */
    public Profile onlySettings() {
        return new Profile(settings, "", null);
    }

    Profile withoutOffer() {
        return new Profile(settings, fault, null);
    }

    /** Empty if the other server has the same value, or either lacks the setting. */
    Optional<Finding> difference(String setting, String peer, Profile other) {
        String own = settings.get(setting);
        return Optional.ofNullable(other.settings.get(setting)).filter(theirs -> own != null && !own.equals(theirs)).map(theirs -> new Finding(
                FindingCode.SETTING_DIFFERS, peer, Health.DEGRADED, setting + " is " + own + " here, and " + theirs + " on " + peer,
                setting.equals(VERSION) ? "finish the upgrade, so that all members run the same version"
                        : setting.endsWith("-secret") || setting.contains("fingerprint") ? "these are fingerprints of files; give all members the same files"
                        : "use the same value on all members"));
    }
}
