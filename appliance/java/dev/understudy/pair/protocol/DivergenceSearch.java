package dev.understudy.pair.protocol;

import dev.understudy.store.record.Position;
import java.util.List;

/** Finds the last position that a follower's log has in common with its source's: a search by equal ids, some positions at a time. */
final class DivergenceSearch {
    private final ParticipantState self;
    private List<Position> probes = List.of();
    /** The number of the last question. */
    private long question;

    /** What an answer says. */
    sealed interface Finding {
        /** The source has none of the positions. */
        record Nothing() implements Finding {}

        /** The last common position. */
        record Found(Position common) implements Finding {}

        /** It lies between two indexes, which are to be asked about. */
        record Between(long from, long to) implements Finding {}

        /** The log has changed meanwhile, and all is to be asked anew. */
        record Outdated() implements Finding {}
    }

    DivergenceSearch(ParticipantState self) {
        this.self = self;
    }

    /** The question which positions of a part of the log the source has too: all if they are few, else some, evenly spread, with the ends. */
    Message.Follow ask(long from, long to) {
        probes = DivergenceProbes.of(self.log, from, to);
        question = self.nextQuestion();
        return new Message.Follow(self.seen(), question, probes, self.settings.isReplica(), self.vouched());
    }

    /** The question whether the source has the last position of the log. */
    Message.Follow askForLast() {
        return ask(self.log.last().index(), self.log.last().index());
    }

    /** Whether an answer is to the last question. */
    boolean isAsked(long number) {
        return number == question;
    }

    /** @param common the last of the positions that the source has too, or null */
    Finding read(Position common) {
        if (common == null) {
            return new Finding.Nothing();
        }
        int place = probes.indexOf(common);
        boolean isLast = place == probes.size() - 1;
        if (place < 0 || common.index() < self.log.first().index() || isLast && !common.equals(self.log.last())) {
            return new Finding.Outdated();
        } else if (!isLast && probes.get(place + 1).index() > common.index() + 1) {
            // The first position that the source lacked is asked for again: it may have come meanwhile.
            return new Finding.Between(common.index(), probes.get(place + 1).index());
        }
        return new Finding.Found(common);
    }
}
