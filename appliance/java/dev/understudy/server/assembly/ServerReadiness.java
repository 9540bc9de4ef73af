package dev.understudy.server.assembly;

import dev.understudy.cluster.host.Clusters;
import dev.understudy.net.group.SecretFiles;
import dev.understudy.net.tls.ServerCertificates;
import dev.understudy.net.tls.Tls;
import dev.understudy.pair.host.PairProbes;
import dev.understudy.serve.configuration.ServerOptions;
import dev.understudy.serve.health.Finding;
import dev.understudy.serve.readiness.HostProbes;
import dev.understudy.serve.readiness.Probe;
import dev.understudy.serve.readiness.Profile;
import dev.understudy.serve.readiness.ReadinessWatch;
import dev.understudy.server.session.Remotes;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.stream.Stream;

/** What a server needs for a failover, over all its databases. */
record ServerReadiness(ServerOptions options, PairProbes pairs, Clusters clusters, Tls tls, Remotes remotes) implements ReadinessWatch.Plan {
    private static final String SECRET = "--cluster-secret";

    private Stream<SecretFiles> clusterSecret() {
        return Stream.ofNullable(options.clusterSecret());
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
        if (settings.containsKey(Profile.FAILOVER) || clusters.siblings().findAny().isPresent()) {
            // A successor must admit the same clients.
            Optional.ofNullable(tls.loaded()).ifPresent(context -> settings.put("the fingerprint of --ca-cert and --crl", context.trustFingerprint()));
            settings.put("--ssl-admin-certificates",
                    Optional.ofNullable(options.tls().adminCertificates()).map(names -> ServerCertificates.parse(names).toString()).orElse("not set"));
            settings.put("the number of --remote=db:DB,TABLE,COLUMN options", Integer.toString(remotes.columnCount()));
        }
        return settings;
    }

    @Override
    public List<Finding> warnings() {
        List<Finding> warnings = new ArrayList<>(HostProbes.certificates(tls, Instant.now()));
        Stream.concat(clusterSecret(), pairs.secret()).forEach(files -> warnings.addAll(HostProbes.rotation(files)));
        return warnings;
    }
}
