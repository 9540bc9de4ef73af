package dev.understudy.cli.site;

import dev.understudy.cli.FatalException;
import dev.understudy.cli.SpellingSuggestion;
import dev.understudy.cli.site.Site.Failover;
import dev.understudy.cli.site.Site.Part;
import dev.understudy.net.tls.ServerCertificates;
import dev.understudy.store.disk.IoErrors;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/** Compares a site with this host. */
final class HostPlanner {
    private final Surroundings surroundings;
    private final SiteFile file;
    private final Site site;
    private final String name;

    /**
     * @param hostName matches a name in the file with or without its domain
     * @throws FatalException if the file does not name this host, or names one that does not exist
     */
    HostPlanner(Surroundings surroundings, SiteFile file, String hostName) {
        this.surroundings = surroundings;
        this.file = file;
        this.site = file.site();
        List<String> exact = site.hosts().stream().filter(hostName::equalsIgnoreCase).toList();
        List<String> matches = !exact.isEmpty() ? exact
                : site.hosts().stream().filter(host -> isShortFor(host, hostName) || isShortFor(hostName, host)).toList();
        if (matches.size() != 1) {
            String similar = site.hosts().stream().filter(host -> surroundings.host().resolve(site.address(host)).isEmpty())
                    .filter(host -> !SpellingSuggestion.hint(host, Stream.of(hostName)).isEmpty()).findFirst().orElse(site.servers().getFirst());
            throw file.error(file.placeOf(similar), "this host, " + hostName + ", is not one of " + String.join(", ", site.hosts())
                    + "; correct the file, or give its name with --host; to take it out of the site, run: understudy apply --leave");
        }
        this.name = matches.getFirst();
        checkHosts();
    }

    private static boolean isShortFor(String label, String qualified) {
        return qualified.regionMatches(true, 0, label + ".", 0, label.length() + 1);
    }

    /** This host's name in the site. */
    String name() {
        return name;
    }

    boolean isUnderPacemaker() {
        return site.failover() == Failover.PACEMAKER && site.part(name) == Part.SERVER;
    }

    private void checkHosts() {
        Host host = surroundings.host();
        for (String other : Stream.concat(site.hosts().stream(), site.follow().stream()).toList()) {
            String place = site.addresses().containsKey(other) ? "/addresses/" + other : file.placeOf(other);
            if (host.resolve(site.address(other)).isEmpty()) {
                throw file.error(place, "cannot resolve the host name " + site.address(other) + "; correct it, or give its IP address in addresses");
            } else if (site.hosts().contains(other) && host.isOwn(site.address(other)) != other.equals(name)) {
                throw file.error(place,
                        site.address(other) + (other.equals(name) ? " is not an address of this host" : " is an address of this host, " + name));
            }
        }
        if (isUnderPacemaker()) {
            checkNodes();
        }
    }

    private void checkNodes() {
        List<String> nodes;
        try {
            nodes = surroundings.host().run("crm_node", "--list").stream().map(line -> line.split(" ", -1)).filter(words -> words.length > 1)
                    .map(words -> words[1]).toList();
        } catch (FatalException e) {
            throw file.error("/failover", "Pacemaker must be running on this host: " + e.getMessage());
        }
        site.servers().stream().filter(server -> !nodes.contains(server)).findFirst().ifPresent(server -> {
            throw file.error(file.placeOf(server), server + " is not one of Pacemaker's nodes: " + String.join(", ", nodes));
        });
    }

    Plan plan() {
        Plan plan = new Plan();
        List<SiteOptions> all = site.databasesOf(name).stream().map(database -> new SiteOptions(site, name, database)).toList();
        List<Path> givenAway = planFiles(plan, all.getFirst());
        List<PacemakerResource> resources = PacemakerResource.ofThisNode(surroundings);
        new RemovalPlanner(surroundings, plan).planDropped(all.stream().map(options -> options.database().name()).toList(), resources);
        for (SiteOptions options : all) {
            PacemakerResource resource = new PacemakerResource(surroundings, options.database().name(), name);
            if (isUnderPacemaker()) {
                new ResourcePlanner(surroundings, plan, options).plan(resource, resources.contains(resource));
            } else if (resources.contains(resource)) {
                plan.refuse(resource.name(), "Pacemaker runs this database here; to discard this copy, run: understudy apply --leave");
            } else {
                new InstancePlanner(surroundings, plan, options).plan(givenAway);
            }
            BackupTimer timer = new BackupTimer(surroundings, resource.name());
            if (site.backup() == null) {
                timer.requireDisabled(plan);
            } else {
                timer.plan(plan, options.hasBackup(), isUnderPacemaker() ? resource : null);
            }
        }
        return plan;
    }

    /** Checks the keys and secrets, and returns those that the plan gives to the service account. */
    private List<Path> planFiles(Plan plan, SiteOptions options) {
        List<Path> givenAway = new ArrayList<>();
        Map<String, Path> tls = options.tlsFiles();
        if (site.hasTls()) {
            planFile(plan, "/tls/ca", tls.get("ca-cert"), "copy the CA's certificate there", givenAway);
            planFile(plan, "/tls/key", tls.get("private-key"), "create it with: ovs-pki -u req+sign " + name, givenAway);
            planFile(plan, "/tls/certificate", tls.get("certificate"), "create it with: ovs-pki -u req+sign " + name, givenAway);
            checkCertificate(tls.get("certificate"));
        }
        if (tls.containsKey("crl")) {
            planFile(plan, "/tls/crl", tls.get("crl"), "create it in the CA's directory with 'openssl ca -config ca.cnf -gencrl -out crl.pem', "
                    + "or write 'tls: {crl: none}'", givenAway);
        }
        if (site.needsSecret() && site.part(name) != Part.RELAY) {
            planFile(plan, "/secret", site.secretFile(), "copy it from another host of the site, or create the first with: openssl rand -hex 32", givenAway);
        }
        if (site.hasHttp() && site.http().token() != null) {
            planFile(plan, "/http/token", Path.of(site.http().token()), "create it with: openssl rand -hex 32", givenAway);
        }
        return givenAway;
    }

    private void planFile(Plan plan, String place, Path path, String remedy, List<Path> givenAway) {
        if (!Files.isRegularFile(path)) {
            throw file.error(place, path + " is missing; " + remedy);
        } else if (isUnderPacemaker() || surroundings.account().mayRead(path)) {
            return;
        }
        try {
            Path real = path.toRealPath();
            // Another owner or group may need its access.
            if (!Files.getAttribute(real, "unix:uid").equals(0) || !Files.getAttribute(real, "unix:gid").equals(0)
                    || !surroundings.account().maySearch(real.getParent())) {
                throw file.error(place, "the user understudy cannot read " + path + "; check its permissions, and those of its directory");
            }
            plan.add(path.toString(), "give it to the user understudy", () -> surroundings.account().own(real));
            givenAway.add(path);
        } catch (IOException e) {
            throw file.error(place, path + ": " + IoErrors.reason(e));
        }
    }

    /** The other servers would refuse a certificate with another name. */
    private void checkCertificate(Path path) {
        try (InputStream in = Files.newInputStream(path)) {
            Set<String> names = ServerCertificates.namesIn((X509Certificate) CertificateFactory.getInstance("X.509").generateCertificate(in));
            if (!names.contains(name) && site.part(name) != Part.RECORDER) {
                throw file.error(file.placeOf(name), path + " is for " + String.join(", ", names) + ", not for " + name + "; ovs-pki needs the option -u");
            }
        } catch (IOException | CertificateException e) {
            throw file.error("/tls/certificate", path + " is not a readable certificate: " + e.getMessage());
        }
    }
}
