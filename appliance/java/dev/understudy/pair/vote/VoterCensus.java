package dev.understudy.pair.vote;

import dev.understudy.cluster.raft.MemberClient;
import dev.understudy.net.rpc.Address;
import dev.understudy.net.socket.SystemErrors;
import java.io.IOException;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/** Asks the voters about their logs. Every method blocks. */
record VoterCensus(VoteSettings settings) {
    private MemberClient connect() {
        return new MemberClient(settings.member(false, false));
    }

    MemberClient.Info ask(String voter, String address) throws IOException {
        try (MemberClient client = connect()) {
            return client.info(voter, address);
        } catch (IOException e) {
            throw new IOException("cannot reach voter " + voter + " at " + new Address(address).target() + ": " + SystemErrors.text(e), e);
        }
    }

    boolean answers(String voter, String address) {
        try {
            ask(voter, address);
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    /** Has the leader remove a voter. Returns whether that is committed. */
    boolean remove(String voter) {
        try (MemberClient client = connect()) {
            return new VoterJoining(settings, client)
                    .change(members -> members.voters().keySet().containsAll(settings.addresses().keySet()) ? members.without(voter) : members);
        }
    }

    /**
     * What the configured voters have.
     *
     * @param stranded those that have kept their logs, if they are too few ever to elect a leader again; else empty
     * @param isRemoved whether the voter of this process has a log, but is not in the leader's list
     */
    record Result(SortedSet<String> stranded, boolean isRemoved) {}

    /** @throws IOException unless all configured voters answer */
    Result take() throws IOException {
        SortedMap<String, MemberClient.Info> holders = new TreeMap<>();
        for (Map.Entry<String, String> voter : settings.addresses().entrySet()) {
            holders.put(voter.getKey(), ask(voter.getKey(), voter.getValue()));
        }
        holders.values().removeIf(info -> !info.hasLog());
        Set<String> able = new HashSet<>(holders.keySet());
        holders.values().stream().flatMap(info -> info.members().voters().entrySet().stream()).distinct()
                .filter(voter -> !settings.addresses().containsKey(voter.getKey()) && answers(voter.getKey(), voter.getValue()))
                .forEach(voter -> able.add(voter.getKey()));
        String self = settings.electorate().self();
        return new Result(new TreeSet<>(holders.values().stream().anyMatch(info -> info.members().isMajority(able)) ? Set.of() : holders.keySet()),
                holders.containsKey(self) && holders.entrySet().stream()
                        .anyMatch(voter -> voter.getKey().equals(voter.getValue().leader()) && voter.getValue().members().address(self) == null));
    }
}
