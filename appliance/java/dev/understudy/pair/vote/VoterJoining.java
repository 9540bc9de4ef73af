package dev.understudy.pair.vote;

import dev.understudy.cluster.raft.MemberClient;
import dev.understudy.cluster.raft.MemberSet;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * How a voter begins whose directory is empty. It cannot know whether it is the first start of all or its disk was replaced; and a voter that has
 * forgotten what it acknowledged, and votes all the same, can undo a decision. So it asks all others first. If none has decided anything, nothing
 * can have been forgotten, and it begins. If one has, it lets the majority remove it and add it again, which gives it everything
 * before its voice counts. A log that another voter began after this one's start holds nothing that this one can have forgotten, so the last of the
 * founders need not leave and return. The methods block while they ask.
 */
final class VoterJoining {
    private static final Logger LOG = LoggerFactory.getLogger("vote");

    private final String self;
    private final SortedMap<String, String> voters;
    private final MemberClient others;
    private String said = "";
    /** Whether the others may have removed this voter already. */
    private boolean isLeaving;

    /** How the voter is to start. */
    enum Way {
        /** No voter has a log from before this one's start: as one of the founders. */
        FOUND,
        /** The others have removed it: as a new member, which they then add. */
        RETURN
    }

    VoterJoining(VoteSettings settings, MemberClient others) {
        this.self = settings.electorate().self();
        this.voters = settings.addresses();
        this.others = others;
    }

    /**
     * Tries once; null when it has to be tried again.
     *
     * @param wasEmpty whether a voter is known to have had no log at some time since this one's start
     */
    Way findWay(Predicate<String> wasEmpty) {
        List<String> unknown = new ArrayList<>();
        for (String other : otherVoters()) {
            try {
                if (others.hasLog(other, voters.get(other)) && (isLeaving || !wasEmpty.test(other))) {
                    isLeaving = true;
                    say("this voter is new or has lost its votes, and the others have theirs; joining them as a new voter; keep them running");
                    return change(members -> members.without(self)) ? Way.RETURN : null;
                }
            } catch (IOException e) {
                unknown.add(other);
            }
        }
        if (!unknown.isEmpty()) {
            say("this voter is new or has lost its votes, so it cannot vote until it has reached all other voters; no answer yet from " + unknown
                    + "; check that they run and are reachable");
            return null;
        }
        return Way.FOUND;
    }

    /** Tries once; returns whether the voter's return is committed. */
    boolean askToBeAdded() {
        return change(members -> members.with(self, voters.get(self), true));
    }

    /** Asks the leader even if its members are as wanted: it refuses as long as they are not committed. */
    boolean change(UnaryOperator<MemberSet> change) {
        // This voter too: it may have been added and elected before the answer came.
        for (String other : voters.keySet()) {
            try {
                MemberClient.Info info = others.info(other, voters.get(other));
                if (other.equals(info.leader())) {
                    // With the configured addresses, which a voter that joins learns from the log.
                    SortedMap<String, String> members = new TreeMap<>(info.members().voters());
                    members.replaceAll(voters::getOrDefault);
                    return others.change(voters.get(other), info, change.apply(new MemberSet(members, new TreeMap<>())));
                }
            } catch (IOException e) {
                LOG.debug("cannot change the set of voters through {}: {}", other, e.getMessage());
            }
        }
        return false;
    }

    private List<String> otherVoters() {
        return voters.keySet().stream().filter(name -> !name.equals(self)).toList();
    }

    private void say(String text) {
        if (!text.equals(said)) {
            said = text;
            LOG.warn("{}", text);
        }
    }
}
