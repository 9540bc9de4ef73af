package dev.understudy.pair.protocol;

import dev.understudy.serve.role.ServerId;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * Both sides of {@link Message.Resigned}, the only proof that a standby with its own register has every acknowledged write (rule 5).
 *
 * <p>The last active server resumes only when each standby in sync has confirmed its epoch, by asking to follow. A standby discards a resignation when it
 * confirms, and accepts only one that names its latest confirmation. After a resignation, the server accepts only a confirmation that names a later request
 * of its own. So the two never hold at once, however late a message arrives.
 */
final class Resignations {
    private final ParticipantState self;
    /** The latest question of each connected server, until a resignation has answered it. */
    private final Map<ServerId, Long> unanswered = new TreeMap<>();
    /** The servers that may hold this server's resignation, with the number that their confirmation must repeat; 0 until one is requested. */
    private final Map<ServerId, Long> challenges = new TreeMap<>();
    /** The number of this server's latest confirmation; 0 if that has none. */
    private long confirmation;
    /** The answer to that confirmation; or null. */
    private Message.Resigned received;
    /** The date of the last news from an active server; or 0. */
    private long heardMs;

    Resignations(ParticipantState self) {
        this.self = self;
    }

    void hear(ServerId from, Message message, long nowMs) {
        if (message instanceof Message.Follow question && !question.replica()) {
            unanswered.put(from, question.question());
        } else if (message instanceof Message.Resigned resigned && from.equals(self.seen().active()) && resigned.question() == confirmation) {
            received = resigned;
            self.learn(resigned.register());
        } else if ((message instanceof Message.Committed || message instanceof Message.Records) && from.equals(self.seen().active())) {
            heardMs = self.dateMs(nowMs);
        }
    }

    /** From when writes may be missing if no resignation comes. Empty if no server has been active for this one since it started. */
    Optional<Instant> lastHeard() {
        return heardMs == 0 ? Optional.empty() : Optional.of(Instant.ofEpochSecond(heardMs / 1_000));
    }

    void lose(ServerId peer) {
        unanswered.remove(peer);
    }

    /** Call for each message to the last active server. */
    void noteSent(Message message) {
        if (message instanceof Message.Copy || message instanceof Message.Follow question && !question.isPromoting()) {
            confirmation = message instanceof Message.Follow question ? question.question() : 0;
            received = null;
        }
    }

    /** Asks the last active server to resign. The request repeats the confirmation's number, so that a resignation that crosses it counts too. */
    void request() {
        confirmation = confirmation == 0 ? self.nextQuestion() : confirmation;
        ask(self.seen().active(), confirmation, true);
    }

    /** Tells a partner in which epoch this server was active. The partner confirms that, or objects if it knows of a later epoch. */
    void requestConfirmation(ServerId partner) {
        Long challenge = challenges.computeIfPresent(partner, (_, number) -> number == 0 ? self.nextQuestion() : number);
        ask(partner, challenge == null ? self.nextQuestion() : challenge, true);
    }

    /** Answers such a request. */
    void confirm(Message.Follow request) {
        ask(self.seen().active(), request.question(), false);
        confirmation = 0; // The request may be repeated, so its number must not revive a resignation.
    }

    private void ask(ServerId server, long number, boolean isPromoting) {
        self.send(server, new Message.Follow(self.seen(), number, List.of(self.log.last()), false, self.vouched(), isPromoting));
    }

    /** Whether the sender of a request to follow has discarded any resignation of this server. */
    boolean isDiscardedBy(ServerId from, Message request) {
        return !challenges.containsKey(from) || request instanceof Message.Follow answer && challenges.remove(from, answer.question());
    }

    /** The resignation of the last active server; or null. */
    Message.Resigned received() {
        return received != null && received.epoch().equals(self.seen()) ? received : null;
    }

    /**
     * Resigns to some servers, if this one was active last. The caller must have stopped acknowledging.
     *
     * @param end the index of the last record that may have been acknowledged
     */
    void send(Predicate<ServerId> receivers, long end) {
        if (!unanswered.isEmpty() && self.isAlone() && self.isOwnEpoch() && !self.hasLost() && !self.settings.isReplica()) {
            for (ServerId standby : unanswered.keySet().stream().filter(receivers).toList()) {
                self.withdrawAgreement(standby);
                challenges.put(standby, 0L);
                self.send(standby, new Message.Resigned(self.seen(), unanswered.remove(standby), self.register(), self.log.at(end)));
            }
        }
    }
}
