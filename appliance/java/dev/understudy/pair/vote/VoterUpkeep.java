package dev.understudy.pair.vote;

import dev.understudy.cluster.raft.Member;
import dev.understudy.cluster.raft.MemberClient;
import dev.understudy.cluster.raft.MemberSet;
import dev.understudy.net.rpc.Address;
import dev.understudy.serve.readiness.Probe;
import dev.understudy.serve.role.Remedy;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Probes the voters, and repairs their list after an operator has replaced or lost some. Thread-safe; the methods block unless they say otherwise. */
public final class VoterUpkeep {
    private static final Logger LOG = LoggerFactory.getLogger("vote");

    /** A voter that is not configured is removed when it has not answered for this long. */
    private static final int SILENCE_LIMIT_MS = 3_000;
    private static final int RETRY_MS = 500;
    private static final int WRITE_LIMIT_MS = 1_500;
    private static final int RESET_LIMIT_MS = 5_000;

    private final VoteSettings settings;
    private final VotedRegisters registers;
    private final AtomicBoolean isChanging = new AtomicBoolean();

    VoterUpkeep(VoteSettings settings, VotedRegisters registers) {
        this.settings = settings;
        this.registers = registers;
    }

    private VoterCensus census() throws IOException {
        registers.requireBegun();
        return new VoterCensus(settings);
    }

    /** The configured voters, without those that the others have removed. Does not block. */
    public List<String> remaining() {
        Map<String, String> listed = Optional.ofNullable(registers.voter()).map(RegisterVoter::voters).orElse(Map.of());
        return settings.addresses().keySet().stream().filter(name -> listed.isEmpty() || listed.containsKey(name)).toList();
    }

    /** Checks that another member could vote for this one, if it is a voter. */
    public void probe(String member) throws IOException {
        String address = settings.addresses().get(member);
        MemberClient.Info info = address == null ? null : census().ask(member, address);
        if (info != null && (!info.hasLog() || info.leader() == null)) {
            throw new Probe.Failure(member + " is running, but " + (info.hasLog() ? "knows no leader of the voters" : "has not joined the voters"),
                    "if this persists, check that all voters are running and can reach each other");
        }
    }

    /** Commits an entry to the voters' log, as a promotion does. */
    public void probeRegister() throws IOException {
        VoteStatus.State state = registers.status().state();
        if (state != VoteStatus.State.SEEKING && state != VoteStatus.State.JOINING
                && registers.touch().completeOnTimeout(false, WRITE_LIMIT_MS, TimeUnit.MILLISECONDS).join()) {
            return;
        }
        explain(state);
        throw new IOException("the voters do not confirm writes to the failover register; failover needs a majority of them running and reachable");
    }

    private void explain(VoteStatus.State state) throws IOException {
        String obstacle = Optional.ofNullable(registers.voter()).map(RegisterVoter::member).map(Member::obstacle).orElse(null);
        if (obstacle != null && state == VoteStatus.State.SEEKING) {
            throw new IOException("the voters have no leader: " + obstacle);
        }
        VoterCensus.Result found = census().take();
        if (!found.stranded().isEmpty()) {
            throw new Probe.Failure("most voters have lost their votes (their copies of the failover register), so no server can become or stay active",
                    Remedy.of("on " + String.join(", ", found.stranded()) + " run", "understudy", "reset-votes")
                            .then("then, on the server with the newest data", "understudy", "promote", "--force"));
        } else if (found.isRemoved() && state != VoteStatus.State.JOINING) {
            throw new Probe.Failure("the other voters have removed this one",
                    Remedy.of("if it was replaced, stop it; otherwise run", "understudy", "reset-votes"));
        }
    }

    /** Discards this voter's log, if it can never count again. */
    public synchronized void reset() throws IOException {
        VoterCensus.Result found = census().take();
        if (!found.isRemoved() && !found.stranded().contains(settings.electorate().self())) {
            throw new IOException(found.stranded().isEmpty() ? "the voters can still form a majority, so nothing was reset; for advice, run: understudy check"
                    : "the votes to reset are on " + String.join(", ", found.stranded()) + "; run this command there");
        }
        discardLog();
    }

    /** For a forced promotion: lets the voters start again if most have lost their logs. Returns whether it did. */
    public synchronized boolean recover() throws IOException {
        SortedSet<String> stranded = census().take().stranded();
        if (stranded.equals(Set.of(settings.electorate().self()))) {
            discardLog();
        } else if (!stranded.isEmpty()) {
            throw new IOException("most voters have lost their votes; first, on " + String.join(", ", stranded) + " run: understudy reset-votes");
        }
        return !stranded.isEmpty();
    }

    private void discardLog() throws IOException {
        try {
            registers.voter().reset().orTimeout(RESET_LIMIT_MS, TimeUnit.MILLISECONDS).join();
        } catch (CompletionException e) {
            throw new IOException("the voter did not move " + settings.logDirectory() + " aside within " + RESET_LIMIT_MS / 1000
                    + " s; for the cause, run: understudy status", e);
        }
    }

    /**
     * Has the leader write the configured ports into the log, where a voter is found once the configuration no longer names it. Hosts stay, because members
     * may know each other under different addresses. Does not block.
     */
    void updatePorts(Member member) throws IOException {
        if (member == null || !member.leads() || member.isChanging()) {
            return;
        }
        MemberSet listed = member.members();
        SortedMap<String, String> voters = new TreeMap<>(listed.voters());
        settings.addresses().forEach((name, address) ->
                voters.computeIfPresent(name, (_, old) -> new Address(old).host().equals(new Address(address).host()) ? address : old));
        if (!voters.equals(listed.voters()) && isChanging.compareAndSet(false, true)) {
            Thread.ofPlatform().daemon().name("vote-ports").start(() -> {
                try {
                    member.change(new MemberSet(voters, listed.listeners()));
                } catch (IOException e) {
                    LOG.debug("cannot update the ports of the voters: {}", e.toString());
                } finally {
                    isChanging.set(false);
                }
            });
        }
    }

    /** Removes a dead voter that the configuration no longer names, once all that it names have joined. Does not block. */
    void removeReplaced(Map<String, String> voters) {
        Set<String> configured = settings.addresses().keySet();
        if (voters.size() > configured.size() && voters.keySet().containsAll(configured) && isChanging.compareAndSet(false, true)) {
            Thread.ofPlatform().daemon().name("vote-remove").start(() -> {
                try {
                    for (Map.Entry<String, String> voter : voters.entrySet()) {
                        if (!configured.contains(voter.getKey()) && isSilent(voter.getKey(), voter.getValue()) && census().remove(voter.getKey())) {
                            LOG.warn("removed voter {}, which is not configured here and does not answer"
                                    + "; if you did not retire it, add it to --group and start it", voter.getKey());
                        }
                    }
                } catch (IOException | InterruptedException e) {
                    LOG.debug("cannot remove a replaced voter: {}", e.toString());
                } finally {
                    isChanging.set(false);
                }
            });
        }
    }

    private boolean isSilent(String voter, String address) throws IOException, InterruptedException {
        for (long startNs = System.nanoTime(); System.nanoTime() - startNs < TimeUnit.MILLISECONDS.toNanos(SILENCE_LIMIT_MS); ) {
            Thread.sleep(RETRY_MS);
            if (census().answers(voter, address)) {
                return false;
            }
        }
        return true;
    }
}
