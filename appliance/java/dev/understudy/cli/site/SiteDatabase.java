package dev.understudy.cli.site;

import com.fasterxml.jackson.annotation.JsonCreator;
import java.util.Map;
import java.util.Objects;

/**
 * An entry of {@code databases}. OVN's databases have defaults for everything, so their names are enough.
 *
 * @param name of its instances
 * @param schema null for the file of that name in the site's directory of schemas
 * @param role the RBAC role of certificates that are not administrators; null or {@code none} refuses them
 */
record SiteDatabase(String name, String schema, Integer port, Integer groupPort, Integer clusterPort, Integer httpPort, String role) {
    record Usual(String schemaName, int port, int groupPort, int clusterPort, int httpPort, String role) {}

    static final Map<String, Usual> USUAL = Map.of(
            "ovn-nb", new Usual("OVN_Northbound", 6641, 7800, 6643, 9641, null),
            "ovn-sb", new Usual("OVN_Southbound", 6642, 7802, 6644, 9642, "ovn-controller"),
            "ovn-ic-nb", new Usual("OVN_IC_Northbound", 6645, 7804, 6647, 9645, null),
            "ovn-ic-sb", new Usual("OVN_IC_Southbound", 6646, 7806, 6648, 9646, null));

    SiteDatabase {
        Usual usual = name == null ? null : USUAL.get(name);
        if (usual != null) {
            port = Objects.requireNonNullElse(port, usual.port());
            groupPort = Objects.requireNonNullElse(groupPort, usual.groupPort());
            clusterPort = Objects.requireNonNullElse(clusterPort, usual.clusterPort());
            httpPort = Objects.requireNonNullElse(httpPort, usual.httpPort());
            role = role == null ? usual.role() : role;
        }
    }

    @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
    static SiteDatabase of(String name) {
        return new SiteDatabase(name, null, null, null, null, null, null);
    }

    boolean hasRole() {
        return role != null && !role.equals(Site.NONE);
    }
}
