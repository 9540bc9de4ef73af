package dev.understudy.pair.simulator;

import dev.understudy.data.engine.UuidSource;
import dev.understudy.pair.peering.LocalServer;
import dev.understudy.pair.peering.Membership;
import dev.understudy.pair.peering.Participation;
import dev.understudy.pair.peering.PartnerKeys;
import dev.understudy.serve.role.ServerId;
import java.util.List;
import java.util.SortedSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** What {@link Peers} sees of a simulated server: one database that has always been replicated, and the keys on its disk. */
final class SimulatedHome implements LocalServer, Membership {
    private final SimulatedServer server;
    private final boolean hasSecret;
    private final PartnerKeys partnerKeys;
    private final Supplier<Participation> participation;

    /**
     * @param hasSecret whether the servers form a group. Otherwise they recognize each other by their keys
     * @param participation supplies null for a process that only shakes hands
     */
    SimulatedHome(SimulatedServer server, boolean hasSecret, PartnerKeys partnerKeys, Supplier<Participation> participation) {
        this.server = server;
        this.hasSecret = hasSecret;
        this.partnerKeys = partnerKeys;
        this.participation = participation;
    }

    @Override
    public Kept find(String database) {
        return new Kept(server.log().last(), SimulatedCopy.SCHEMA, server.isReplica() ? "replica" : "backup", false, null, participation.get());
    }

    @Override
    public Participation participation(String database, boolean follows) {
        return participation.get();
    }

    @Override
    public boolean isAsking(String database) {
        return false;
    }

    @Override
    public boolean leads(String database) {
        return false;
    }

    @Override
    public boolean hasSource(String database) {
        return true;
    }

    @Override
    public void giveWay(String database, ServerId to, String why) {
        throw new AssertionError("only a standalone database gives way");
    }

    @Override
    public boolean isNewcomer(String database) {
        return false;
    }

    @Override
    public boolean mirror(String database) {
        return false;
    }

    @Override
    public void joined(String database) {
        // It never was a mirror.
    }

    @Override
    public UuidSource newUuids() {
        return () -> 0;
    }

    @Override
    public List<String> changesAfter(String database, long index) {
        return List.of();
    }

    @Override
    public void seek(String database, SortedSet<String> remotes) {
        server.seek(remotes);
    }

    @Override
    public String key() {
        return server.id() + " with disk " + server.disk().number;
    }

    @Override
    public PartnerKeys partnerKeys() {
        return partnerKeys;
    }

    @Override
    public CompletableFuture<byte[]> answerVerification(String database, ServerId from, byte[] question) {
        return CompletableFuture.completedFuture(question);
    }

    @Override
    public CompletableFuture<byte[]> answerCall(String database, ServerId from, byte[] message) {
        return CompletableFuture.completedFuture(message);
    }

    @Override
    public Membership membership() {
        return this;
    }

    @Override
    public boolean isNamed(ServerId other) {
        return hasSecret;
    }

    @Override
    public boolean isClosed() {
        return hasSecret;
    }

    /** Leaves out the challenge, which is random. */
    @Override
    public String proof(String challenge, String text) {
        return hasSecret ? text : null;
    }

    @Override
    public boolean accepts(String proof, String challenge, String text) {
        return proof.equals(text);
    }
}
