package dev.understudy.cli.site;

import static java.util.Objects.requireNonNullElse;

import com.fasterxml.jackson.annotation.JsonCreator;
import dev.understudy.cli.understudy.ListenAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A site file, with its defaults. docs/site-file.md describes the keys. The methods expect a site that {@link SiteRules} has accepted.
 *
 * @param failover null in a site of recorders
 * @param witness null if there is none
 * @param listen null for all IPv4 addresses
 * @param backup null if the file has yet to name a place. A copy on the same disk would be no backup, so there is no default
 */
record Site(Failover failover, List<String> servers, String witness, List<String> relays, List<String> follow, Map<String, String> addresses, String listen,
        List<SiteDatabase> databases, List<String> administrators, Tls tls, String secret, String schemas, Http http, String backup, Integer inactivityProbe,
        List<String> options) {
    /** Turns a feature off. */
    static final String NONE = "none";

    /** With the server's default of 5 s, a client that is busy with a large download loses its connection. */
    private static final int PROBE_INTERVAL_MS = 60_000;

    enum Failover {
        WITNESS, PACEMAKER, CLUSTER, MANUAL;

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** What a host runs. */
    enum Part {
        SERVER, WITNESS, RELAY, RECORDER;

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** In a path, {@code %h} stands for the host's name. */
    record Tls(String ca, String key, String certificate, String crl) {
        static final Tls OFF = new Tls(NONE, null, null, null);

        Tls {
            ca = requireNonNullElse(ca, "/etc/ovn/cacert.pem");
            String directory = ca.substring(0, ca.lastIndexOf('/') + 1);
            key = requireNonNullElse(key, directory + "%h-privkey.pem");
            certificate = requireNonNullElse(certificate, directory + "%h-cert.pem");
            crl = requireNonNullElse(crl, directory + "crl.pem");
        }

        @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
        static Tls of(String word) {
            return off(word, OFF);
        }
    }

    record Http(List<String> readers, String token) {
        static final Http OFF = new Http(null, NONE);

        Http {
            readers = requireNonNullElse(readers, List.of());
        }

        @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
        static Http of(String word) {
            return off(word, OFF);
        }
    }

    Site {
        servers = requireNonNullElse(servers, List.of());
        relays = requireNonNullElse(relays, List.of());
        follow = requireNonNullElse(follow, List.of());
        addresses = requireNonNullElse(addresses, Map.of());
        databases = requireNonNullElse(databases, List.of(SiteDatabase.of("ovn-nb"), SiteDatabase.of("ovn-sb")));
        administrators = requireNonNullElse(administrators, List.of());
        tls = requireNonNullElse(tls, new Tls(null, null, null, null));
        schemas = requireNonNullElse(schemas, "/usr/share/ovn");
        http = requireNonNullElse(http, new Http(null, null));
        inactivityProbe = requireNonNullElse(inactivityProbe, PROBE_INTERVAL_MS);
        options = requireNonNullElse(options, List.of());
    }

    private static <T> T off(String word, T off) {
        if (!word.equals(NONE)) {
            throw new IllegalArgumentException("must be a mapping of keys, or the word " + NONE);
        }
        return off;
    }

    /** Only the word turns it off, never a mapping that happens to be equal. */
    @SuppressWarnings("ReferenceEquality")
    boolean hasTls() {
        return tls != Tls.OFF;
    }

    @SuppressWarnings("ReferenceEquality")
    boolean hasHttp() {
        return http != Http.OFF;
    }

    /** Whether the servers and the witness need the secret. Pacemaker's have corosync's key by default. */
    boolean needsSecret() {
        return failover == Failover.WITNESS || failover == Failover.CLUSTER || failover == Failover.PACEMAKER && secret != null;
    }

    Path secretFile() {
        return secret != null ? Path.of(secret) : hasTls() ? Path.of(tls.ca()).resolveSibling("site.secret") : Path.of("/etc/ovn/site.secret");
    }

    /** The servers and the witness. */
    List<String> members() {
        return Stream.concat(servers.stream(), Stream.ofNullable(witness)).toList();
    }

    List<String> hosts() {
        return Stream.concat(members().stream(), relays.stream()).toList();
    }

    Part part(String host) {
        return host.equals(witness) ? Part.WITNESS : relays.contains(host) ? Part.RELAY : follow.isEmpty() ? Part.SERVER : Part.RECORDER;
    }

    /** The databases for which a host has an instance. Relays serve only those that hypervisors use. */
    List<SiteDatabase> databasesOf(String host) {
        return databases.stream().filter(database -> part(host) != Part.RELAY || database.hasRole()).toList();
    }

    String address(String host) {
        return addresses.getOrDefault(host, host);
    }

    ListenAddress place(String host, int port) {
        return new ListenAddress(address(host), port);
    }

    /** The port on which a host is expected to answer while it runs. */
    ListenAddress servicePlace(String host, SiteDatabase database) {
        return place(host, part(host) == Part.WITNESS ? peerPort(database) : database.port());
    }

    /** Where the servers reach each other. */
    int peerPort(SiteDatabase database) {
        return failover == Failover.CLUSTER ? database.clusterPort() : failover == Failover.MANUAL ? database.port() : database.groupPort();
    }

    String remote(String host, int port) {
        return (hasTls() ? "ssl:" : "tcp:") + place(host, port);
    }

    /** A connection string for clients. */
    String remotes(List<String> hosts, SiteDatabase database) {
        return hosts.stream().map(host -> remote(host, database.port())).collect(Collectors.joining(","));
    }

    Path schema(SiteDatabase database) {
        return database.schema() != null ? Path.of(database.schema()) : Path.of(schemas, database.name() + ".ovsschema");
    }
}
