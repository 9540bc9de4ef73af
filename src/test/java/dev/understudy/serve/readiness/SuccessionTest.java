package dev.understudy.serve.readiness;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.understudy.net.socket.Remote;
import dev.understudy.serve.health.Finding;
import dev.understudy.serve.readiness.Offer.Authority;
import dev.understudy.serve.readiness.Offer.OpenRemote;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Which differences between two servers strand which clients. */
class SuccessionTest {
    private static final String COLUMN = "db:D,Global,connections";
    private static final String TLS = "pssl:6642";
    private static final Authority CLIENTS = new Authority(1, 10);
    private static final Authority OTHERS = new Authority(2, 20);

    private static OpenRemote remote(String target, String origin, boolean isReadOnly, String role) {
        return OpenRemote.of(Remote.parse(target, Path.of("/")), origin, isReadOnly, role);
    }

    private static OpenRemote option(String target) {
        return remote(target, "", false, "");
    }

    private static OpenRemote row(String target) {
        return remote(target, COLUMN, false, "");
    }

    private static Offer offer(OpenRemote... remotes) {
        return new Offer(List.of(remotes), List.of("D"), List.of(), 0, List.of());
    }

    private static Offer trusting(List<Authority> authorities, long revoked, String... administrators) {
        return new Offer(List.of(option(TLS)), List.of("D"), authorities, revoked, List.of(administrators));
    }

    private static String obstacle(Offer own, Offer other, Demand... demands) {
        return Succession.obstacle(new Profile(new TreeMap<>(), "", own), List.of(demands), "b",
                Profile.decode(new Profile(new TreeMap<>(), "", other).encode())).map(Finding::toString).orElse("");
    }

    private static String obstacle(Offer own, Offer other, String first, String... more) {
        return obstacle(own, other, Stream.concat(Stream.of(first), Stream.of(more)).map(used -> new Demand("D", used, 0, Set.of())).toArray(Demand[]::new));
    }

    private static void assertNames(String cause, String obstacle) {
        assertTrue(obstacle.contains(cause), obstacle);
    }

    @Test
    void addressesPortsAndPathsMayDiffer() {
        Offer own = offer(option("ptcp:6641:10.0.0.1"), option("punix:a.sock"), row("ptcp:6642"));
        String[] rest = {"punix:a.sock", "ptcp:6642"};
        assertEquals("", obstacle(own, offer(row("ptcp:6641:10.0.0.2"), option("punix:a.sock"), option("ptcp:6642")), "ptcp:6641:10.0.0.1", rest));
        assertEquals("", obstacle(own, offer(option("ptcp:7641"), option("punix:b.sock"), row("ptcp:7642")), "ptcp:6641:10.0.0.1", rest));
    }

    @Test
    void aMissingRemoteMattersWhileItHasClients() {
        Offer own = offer(option("ptcp:6641"), row("ptcp:6642"));
        assertEquals("", obstacle(own, offer(option("ptcp:7641")), "ptcp:6641"));
        assertNames("give b the option --remote=" + COLUMN, obstacle(own, offer(option("ptcp:7641")), "ptcp:6642"));
    }

    @Test
    void oneRemoteDoesNotStandForTwo() {
        Offer own = offer(option("ptcp:6641"), option("ptcp:6642"));
        assertNames("no remote like ptcp:6642", obstacle(own, offer(option("ptcp:6641")), "ptcp:6642"));
        assertNames("no remote like ptcp:6642", obstacle(own, offer(option("ptcp:7641")), "ptcp:6641", "ptcp:6642"));
    }

    @Test
    void theTransportAndTheRestrictionsMustAgree() {
        Offer own = offer(remote(TLS, "", false, "hypervisor"));
        assertNames("no remote like", obstacle(own, offer(remote("ptcp:6642", "", false, "hypervisor")), TLS));
        assertNames("and read-only with the role hypervisor there", obstacle(own, offer(remote(TLS, "", true, "hypervisor")), TLS));
        assertNames("and writable without a role there", obstacle(own, offer(option(TLS)), TLS));
    }

    @Test
    void aDatabaseMattersWhileItHasClients() {
        Offer both = offer(option("ptcp:6641"));
        assertNames("no copy of the database E", obstacle(both, both, new Demand("E", "ptcp:6641", 0, Set.of())));
    }

    @Test
    void onlyTheCaOfTheClientsIsNeeded() {
        Offer own = trusting(List.of(CLIENTS, OTHERS), 0);
        Demand client = new Demand("D", TLS, CLIENTS.name(), Set.of());
        assertEquals("", obstacle(own, trusting(List.of(CLIENTS), 0), client));
        assertNames("--ca-cert", obstacle(own, trusting(List.of(OTHERS, new Authority(CLIENTS.name(), 11)), 0), client));
        assertNames("--ca-cert", obstacle(own, trusting(List.of(CLIENTS), 0), new Demand("D", TLS, 3, Set.of())));
        assertNames("--crl", obstacle(own, trusting(List.of(CLIENTS), 7), client));
    }

    @Test
    void anAdministratorMustStayOne() {
        Offer open = trusting(List.of(), 0);
        Demand northd = new Demand("D", TLS, 0, Set.of("northd"));
        assertEquals("", obstacle(open, trusting(List.of(), 0, "a", "NORTHD"), northd));
        assertEquals("", obstacle(trusting(List.of(), 0, "northd"), open, northd));
        assertNames("--ssl-admin-certificates does not list northd", obstacle(open, trusting(List.of(), 0, "a"), northd));
    }

    @Test
    void aServerWithoutAnOfferIsNoObstacle() {
        assertEquals("", obstacle(offer(row("ptcp:6642")), null, "ptcp:6642"));
    }

    @Test
    void anOfferOfALaterReleaseIsRead() {
        assertEquals(new Offer(List.of(), List.of("D"), List.of(CLIENTS), 0, List.of()), Offer.decode("[[],[\"D\"],[[1,10,true]],0,[],{}]"));
    }
}
