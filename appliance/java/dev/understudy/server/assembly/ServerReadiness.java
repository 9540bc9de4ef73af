package dev.understudy.server.assembly;

import dev.understudy.cluster.host.Clusters;
import dev.understudy.net.group.Health;
import dev.understudy.net.group.SecretFiles;
import dev.understudy.net.tls.ServerCertificates;
import dev.understudy.net.tls.Tls;
import dev.understudy.net.tls.TlsContext;
import dev.understudy.pair.host.PairProbes;
import dev.understudy.pair.host.Participations;
import dev.understudy.serve.configuration.ServerOptions;
import dev.understudy.serve.configuration.TlsNames;
import dev.understudy.serve.health.Finding;
import dev.understudy.serve.health.FindingCode;
import dev.understudy.serve.readiness.Demand;
import dev.understudy.serve.readiness.HostProbes;
import dev.understudy.serve.readiness.Offer;
import dev.understudy.serve.readiness.Probe;
import dev.understudy.serve.readiness.ReadinessWatch;
import dev.understudy.serve.role.DatabaseStatus;
import dev.understudy.serve.role.Remedy;
import dev.understudy.serve.transact.Databases;
import dev.understudy.serve.transact.ServedDatabase;
import dev.understudy.serve.transact.Siblings;
import dev.understudy.server.session.Remotes;
import dev.understudy.server.session.Sessions;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** What a server needs for a failover, over all its databases. */
record ServerReadiness(ServerOptions options, Participations participations, PairProbes pairs, Clusters clusters, Tls tls, Remotes remotes, Sessions sessions,
        Databases databases, Supplier<List<String>> configurationFaults) implements ReadinessWatch.Plan {
    private static final String SECRET = "--cluster-secret";

    private Stream<SecretFiles> clusterSecret() {
        return Stream.ofNullable(options.clusterSecret());
    }

    /** The other servers of each paired or clustered database. */
    List<Siblings> siblings() {
        return Stream.concat(clusters.siblings(), participations.siblings()).toList();
    }

    private boolean canTakeOver() {
        return pairs.isPromotable() || clusters.siblings().findAny().isPresent();
    }

    @Override
    public List<Probe> probes() {
        List<Probe> probes = new ArrayList<>(pairs.probes());
        probes.addAll(clusters.probes());
        clusterSecret().forEach(files -> probes.add(HostProbes.secret(SECRET, files)));
        return probes;
    }

    @Override
    public SortedMap<String, String> settings() {
        SortedMap<String, String> settings = pairs.settings();
        clusterSecret().forEach(files -> settings.put(SECRET, files.state().fingerprint()));
        if (canTakeOver()) {
            // A successor must admit the same clients.
            Optional.ofNullable(tls.loaded()).ifPresent(context -> settings.put("the fingerprint of --ca-cert and --crl", context.trustFingerprint()));
            settings.put("--ssl-admin-certificates",
                    Optional.ofNullable(options.tls().adminCertificates()).map(names -> ServerCertificates.parse(names).toString()).orElse("not set"));
            settings.put("the number of --remote=db:DB,TABLE,COLUMN options", Integer.toString(remotes.columnCount()));
        }
        return settings;
    }

    @Override
    public Object credentials() {
        return List.of(Optional.ofNullable(tls.loaded()), tls.refusesPeers(),
                Stream.concat(clusterSecret(), pairs.secret()).map(files -> files.state().fingerprint()).toList());
    }

    @Override
    public Offer offer() {
        if (!canTakeOver()) {
            return null;
        }
        List<String> standalone = participations.known().stream().filter(DatabaseStatus::isStandalone).map(DatabaseStatus::database).toList();
        Optional<TlsContext> context = Optional.ofNullable(tls.loaded());
        TlsNames names = options.tls();
        return new Offer(remotes.offered(), databases.all().stream().map(ServedDatabase::name).filter(name -> !standalone.contains(name)).toList(),
                context.stream().flatMap(loaded -> loaded.currentAuthorities().stream()).map(authority -> new Offer.Authority(
                        authority.getSubjectX500Principal().hashCode(), Arrays.hashCode(authority.getPublicKey().getEncoded()))).toList(),
                context.map(loaded -> loaded.revocations().fingerprint()).orElse(0L),
                names.adminCertificates() == null ? List.of() : List.of((names.adminCertificates() + "," + names.serverCertificates()).split(",")));
    }

    /** The clients of a paired or clustered database move only among its servers, and its own health says whether there are enough of those. */
    @Override
    public Collection<Demand> demands(Offer other) {
        List<String> elsewhere = siblings().stream().map(Siblings::database).filter(name -> !other.databases().contains(name)).toList();
        return sessions.demands().stream().filter(demand -> !elsewhere.contains(demand.database())).toList();
    }

    @Override
    public List<Finding> warnings() {
        List<Finding> warnings = new ArrayList<>(HostProbes.certificates(tls, Instant.now()));
        Stream.concat(clusterSecret(), pairs.secret()).forEach(files -> warnings.addAll(HostProbes.rotation(files)));
        List<String> faults = configurationFaults.get();
        if (!faults.isEmpty()) {
            warnings.add(new Finding(FindingCode.CONFIGURATION_INVALID, Health.DEGRADED, String.join("; ", faults),
                    Remedy.of("correct the file of --config-file, then run", "understudy", "appctl", "-t", "INSTANCE", "ovsdb-server/reload")));
        }
        return warnings;
    }
}
