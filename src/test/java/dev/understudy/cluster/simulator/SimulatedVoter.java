package dev.understudy.cluster.simulator;

import dev.understudy.net.rpc.Address;
import dev.understudy.net.rpc.Credentials;
import dev.understudy.net.rpc.Network;
import dev.understudy.net.rpc.Responder;
import dev.understudy.pair.vote.Electorate;
import dev.understudy.pair.vote.VoteSettings;
import dev.understudy.pair.vote.VotedRegisters;
import dev.understudy.pair.vote.Voter;
import dev.understudy.pair.vote.VoterShutdown;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.apache.ratis.util.FileUtils;

/** One of a pair's voters on the simulated network. Its directory is on tmpfs, and loses nothing when the voter stops. Used by one thread. */
final class SimulatedVoter {

    final String name;

    private final SimulatedCluster cluster;
    private final List<Voter> voters;
    private final Path directory;
    private SimulatedNetwork.Host host;
    private VotedRegisters registers;

    /** Voters have TCP addresses, which the simulated network does not know. */
    private record Translation(Network network, List<Voter> voters) implements Network {
        private Address simulated(Address address) {
            return new Address("unix:v-" + voters.stream().filter(voter -> address.target().equals(voter.address())).findFirst().orElseThrow().name());
        }

        @Override
        public Listener listener(Address address, Path runDirectory, Credentials credentials, Responder responder) {
            return network.listener(simulated(address), runDirectory, credentials, responder);
        }

        @Override
        public Peer peer(Address address, Path runDirectory, Credentials credentials) {
            return network.peer(simulated(address), runDirectory, credentials);
        }
    }

    SimulatedVoter(String name, List<Voter> voters, SimulatedCluster cluster) {
        this.name = name;
        this.voters = voters;
        this.cluster = cluster;
        this.directory = cluster.directory.resolve(name + ".vote");
    }

    /** Null while it is down. */
    VotedRegisters registers() {
        return registers;
    }

    /** Does nothing if the voter is up. */
    void start() throws IOException {
        if (registers == null) {
            cluster.trace.add("-- start " + name);
            host = cluster.network.new Host(name);
            registers = VotedRegisters.open(new VoteSettings(Electorate.of(name, voters, List.of()), directory, true, new Translation(host, voters)));
        }
    }

    void stop() {
        if (registers != null) {
            host.kill();
            cluster.trace.add("-- " + name + " is down");
            VoterShutdown.complete(registers);
            registers = null;
        }
    }

    /** Stops the voter, and returns a copy of its directory. */
    Path backUp() throws IOException {
        stop();
        Path copy = Files.createTempDirectory(cluster.directory, "copy").resolve(name);
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.toList()) {
                Files.copy(file, copy.resolve(directory.relativize(file)));
            }
        }
        return copy;
    }

    /** Stops the voter, and deletes its directory. */
    void wipe() throws IOException {
        stop();
        cluster.trace.add("-- " + name + " loses its directory");
        cluster.network.forgetVotes(name);
        FileUtils.deleteFully(directory);
    }

    void restore(Path copy) throws IOException {
        wipe();
        cluster.trace.add("-- " + name + " gets an old copy");
        Files.move(copy, directory);
    }

    @Override
    public String toString() {
        return name;
    }
}
