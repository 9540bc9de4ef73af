package dev.understudy.pair.simulator;

import dev.understudy.pair.protocol.Message;
import dev.understudy.serve.role.Register;
import dev.understudy.serve.role.ServerId;
import java.util.HashMap;
import java.util.Map;

/** What others have said to a server of how much they have, and what that may have the register say. */
final class Reports {
    private final Map<ServerId, Long> held = new HashMap<>();
    private Register proposed = Register.NONE;

    void hear(ServerId from, Message message) {
        switch (message) {
            case Message.Start start -> held.put(from, start.from().index());
            case Message.Held report -> held.merge(from, report.upTo().index(), Math::max);
            default -> { }
        }
    }

    void propose(Register next) {
        proposed = next;
    }

    /** The connections are gone. */
    void clear() {
        held.clear();
    }

    /** Up to where another server has what this one sends. */
    long held(ServerId other) {
        return held.getOrDefault(other, 0L);
    }

    /** Up to where the register may soon say that another server has everything; as far as one can count when that has said nothing. */
    long known(ServerId other) {
        long known = held.getOrDefault(other, Long.MAX_VALUE);
        return proposed.held() == null || !proposed.inSync().contains(other) ? known : Math.min(known, proposed.held().index());
    }
}
