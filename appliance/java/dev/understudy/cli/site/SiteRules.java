package dev.understudy.cli.site;

import dev.understudy.cli.SpellingSuggestion;
import dev.understudy.cli.site.Site.Failover;
import dev.understudy.net.group.MemberAddress;
import io.netty.util.NetUtil;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/** The checks of a site that give the same result on every host. Values end up in instance files and command lines, so each has a narrow syntax. */
final class SiteRules {
    private static final int PORT_MAX = 65_535;
    private static final int VOTERS_MAX = 9;
    private static final int PROBE_INTERVAL_MIN_MS = 1_000;
    private static final int PROBE_INTERVAL_MAX_MS = 86_400_000;
    private static final String PATH = "/[\\p{L}\\p{N}_./@+%:=,-]+";
    /** The keys of the site file set these. */
    private static final String OWN_OPTIONS = "--(active|sync-from|failover|group|group-secret|cluster-secret|server-name|vote-directory|config-file|follow"
            + "|private-key|certificate|ca-cert|bootstrap-ca-cert|crl|ssl-role|ssl-(server|admin)-certificates|inactivity-probe|backup-to)([= ].*)?";

    private final SiteFile file;
    private final Site site;
    private final Map<Integer, String> ports = new HashMap<>();

    SiteRules(SiteFile file) {
        this.file = file;
        this.site = file.site();
    }

    void check() {
        checkHosts();
        if (site.follow().isEmpty()) {
            checkFailover();
        } else {
            refuse("does not apply to recorders, which have the key follow", "/failover", "/witness", "/relays", "/administrators", "/secret",
                    "/inactivity-probe");
        }
        checkDatabases();
        checkAccess();
        checkOptions();
        requirePath("/schemas", site.schemas());
        require(site.backup() == null || site.backup().matches(Site.NONE + "|" + PATH + "|[\\w.-]+:[^\\s'\"#]*"), "/backup",
                "must be an absolute path, an rclone REMOTE:PATH, or none");
        require(site.inactivityProbe() == 0 || site.inactivityProbe() >= PROBE_INTERVAL_MIN_MS && site.inactivityProbe() <= PROBE_INTERVAL_MAX_MS,
                "/inactivity-probe", "must be from " + PROBE_INTERVAL_MIN_MS + " to " + PROBE_INTERVAL_MAX_MS + " milliseconds, or 0 for no probes");
    }

    private void checkHosts() {
        require(!site.servers().isEmpty(), "/servers", "is required: the names of the database hosts, such as [nb1, nb2]");
        Set<String> seen = new TreeSet<>(String.CASE_INSENSITIVE_ORDER);
        checkNames("/servers", site.servers(), seen);
        if (site.witness() != null) {
            checkName("/witness", site.witness(), seen);
        }
        checkNames("/relays", site.relays(), seen);
        checkNames("/follow", site.follow(), seen);
        Map<String, String> owners = new HashMap<>();
        site.addresses().forEach((host, address) -> {
            String place = "/addresses/" + host;
            require(site.hosts().contains(host) || site.follow().contains(host), place,
                    "is not a host of this site" + SpellingSuggestion.hint(host, seen.stream()));
            require(MemberAddress.isName(address) || NetUtil.isValidIpV6Address(address) && !address.startsWith("["), place,
                    "must be an IP address or a DNS name, without a port or brackets");
            String other = owners.put(address, host);
            require(other == null, place, address + " is also the address of " + other);
        });
        require(site.listen() == null || site.listen().equals("::") || site.listen().equals("0.0.0.0") || site.listen().equals("address"), "/listen",
                "must be 0.0.0.0 (all IPv4 addresses), \"::\" (IPv6 too), or the word address (only each host's entry in addresses)");
        if ("address".equals(site.listen())) {
            site.hosts().forEach(host -> require(NetUtil.createByteArrayFromIpAddressString(site.address(host)) != null, "/listen",
                    "needs an IP address for " + host + " in addresses"));
        } else if (!"::".equals(site.listen())) {
            site.hosts().forEach(host -> require(!site.address(host).contains(":"), "/addresses/" + host, "an IPv6 address needs the line: listen: \"::\""));
        }
    }

    private void checkNames(String place, List<String> names, Set<String> seen) {
        for (int i = 0; i < names.size(); i++) {
            checkName(place + "/" + i, names.get(i), seen);
        }
    }

    private void checkName(String place, String name, Set<String> seen) {
        require(MemberAddress.isName(name) && !name.startsWith("-"), place, "'" + name + "' is not a valid name; use letters, digits, '.', '-' and '_'");
        require(seen.add(name), place, name + " is named twice");
    }

    private void checkFailover() {
        require(site.failover() != null, "/failover", "is required: witness, pacemaker, cluster or manual");
        int count = site.servers().size();
        String need = switch (site.failover()) {
            case WITNESS -> count >= 2 && count < VOTERS_MAX ? null : "two to eight servers";
            case PACEMAKER -> count >= 2 && count <= MemberAddress.MEMBERS_LIMIT ? null : "2 to " + MemberAddress.MEMBERS_LIMIT + " servers";
            case CLUSTER -> count >= 3 ? null : "at least three servers";
            case MANUAL -> count <= 2 ? null : "one or two servers";
        };
        require(need == null, "/servers", "'failover: " + site.failover() + "' needs " + need);
        if (site.failover() == Failover.WITNESS) {
            require(site.witness() != null, "/witness", "is required with 'failover: witness': the name of a third host");
        } else {
            refuse("applies only to 'failover: witness'", "/witness");
        }
        if (site.failover() == Failover.MANUAL) {
            refuse("does not apply to 'failover: manual', whose servers know each other by their certificates", "/secret");
        }
        requirePath("/secret", site.secret());
    }

    private void checkDatabases() {
        require(!site.databases().isEmpty(), "/databases", "must name at least one database, such as [ovn-nb, ovn-sb]");
        Set<String> seen = new TreeSet<>();
        for (int i = 0; i < site.databases().size(); i++) {
            SiteDatabase database = site.databases().get(i);
            String place = "/databases/" + i;
            require(database.name() != null, place + "/name", "is required");
            require(database.name().matches("[a-zA-Z][\\w-]{0,40}"), place, "'" + database.name() + "' is not a valid name; use letters, digits, '-' and '_'");
            require(seen.add(database.name()), place, database.name() + " is named twice");
            require(database.port() != null, place, database.name() + " is not one of OVN's databases, so it needs a mapping with its name, schema and ports"
                    + SpellingSuggestion.hint(database.name(), SiteDatabase.USUAL.keySet().stream().sorted()));
            requirePath(place + "/schema", database.schema());
            require(database.role() == null || database.role().matches("[\\w.-]+"), place + "/role", "is not a valid name of a role");
            checkPorts(place, database);
        }
        require(site.relays().isEmpty() || site.databases().stream().anyMatch(SiteDatabase::hasRole), "/relays",
                "relays serve the databases that have a role, such as ovn-sb, and this site has none");
    }

    private void checkPorts(String place, SiteDatabase database) {
        claim(place + "/port", database.port(), database);
        if (site.hasHttp()) {
            claim(place + "/http-port", database.httpPort(), database);
        }
        if (site.failover() == Failover.CLUSTER) {
            claim(place + "/cluster-port", database.clusterPort(), database);
        } else if (site.failover() == Failover.WITNESS || site.failover() == Failover.PACEMAKER) {
            claim(place + "/group-port", database.groupPort(), database);
        }
    }

    private void claim(String place, Integer port, SiteDatabase database) {
        require(port != null, place, "is required for " + database.name());
        require(port >= 1 && port <= PORT_MAX, place, port + " is not a port number from 1 to " + PORT_MAX);
        String other = ports.put(port, database.name());
        require(other == null, place, "port " + port + " is already used by " + other);
    }

    private void checkAccess() {
        requirePath("/http/token", site.hasHttp() ? site.http().token() : null);
        if (!site.hasTls()) {
            List<String> places = new ArrayList<>(List.of("/administrators", "/http/readers"));
            for (int i = 0; i < site.databases().size(); i++) {
                places.add("/databases/" + i + "/role");
            }
            refuse("needs certificates; with 'tls: none', every client is an administrator", places.toArray(String[]::new));
            return;
        }
        require(!site.follow().isEmpty() || !site.administrators().isEmpty(), "/administrators",
                "is required: the certificate names of ovn-northd and the cloud management system, such as [control]");
        checkNames("/administrators", site.administrators(), new TreeSet<>(String.CASE_INSENSITIVE_ORDER));
        checkNames("/http/readers", site.http().readers(), new TreeSet<>(String.CASE_INSENSITIVE_ORDER));
        requirePath("/tls/ca", site.tls().ca());
        requirePath("/tls/key", site.tls().key());
        requirePath("/tls/certificate", site.tls().certificate());
        requirePath("/tls/crl", site.tls().crl().equals(Site.NONE) ? null : site.tls().crl());
    }

    private void checkOptions() {
        for (int i = 0; i < site.options().size(); i++) {
            String option = site.options().get(i);
            String place = "/options/" + i;
            require(option.matches("-[^\\s'\"#\\p{Cc}]+"), place, "'" + option + "' is not one option without blanks or quotes, such as --no-self-repair");
            require(!option.matches(OWN_OPTIONS), place, option + " is set by the other keys of this file");
            require(site.failover() != Failover.PACEMAKER || !option.matches("-J.*|--remote.*"), place, option + " cannot be set under Pacemaker");
        }
    }

    private void requirePath(String place, String path) {
        require(path == null || path.matches(PATH), place, "must be an absolute path without blanks or quotes");
    }

    private void refuse(String problem, String... places) {
        for (String place : places) {
            require(!file.has(place), place, problem);
        }
    }

    private void require(boolean condition, String place, String problem) {
        if (!condition) {
            throw file.error(place, problem);
        }
    }
}
