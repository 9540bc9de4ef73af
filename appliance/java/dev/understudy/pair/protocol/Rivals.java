package dev.understudy.pair.protocol;

import dev.understudy.serve.role.ServerId;
import java.util.HashSet;
import java.util.Set;

/**
 * The other servers that may have been promoted without this server's knowledge, when each keeps its own register (rule 5). A connection does not rule that
 * out, because it outlasts a network failure. Each rival must answer a question of this promotion.
 *
 * <p>The question is that of a replica, which only a following server answers in the same epoch. This server answers none until its promotion has ended, so
 * two promotions cannot both collect their answers.
 */
final class Rivals {
    private final ParticipantState self;
    private final Set<Long> questions = new HashSet<>();
    private final Set<ServerId> answered = new HashSet<>();

    Rivals(ParticipantState self) {
        this.self = self;
    }

    void ask(ServerId peer) {
        Message.Follow follow = new DivergenceSearch(self).askForLast();
        questions.add(follow.question());
        self.send(peer, follow.forPromotion(true));
    }

    /** Returns whether this is the peer's first answer. */
    boolean take(ServerId peer, Message.Common answer) {
        return questions.contains(answer.question()) && answered.add(peer);
    }

    /** The rivals that have not answered. A shared register leaves none. */
    Set<ServerId> unanswered() {
        if (!self.isAlone()) {
            return Set.of();
        }
        Set<ServerId> rivals = self.missing(answered);
        rivals.remove(self.seen().active());
        return rivals;
    }
}
