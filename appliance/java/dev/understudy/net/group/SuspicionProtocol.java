package dev.understudy.net.group;

import java.util.Collection;
import java.util.List;
import java.util.function.Consumer;
import org.jgroups.Address;
import org.jgroups.Event;
import org.jgroups.stack.Protocol;
import org.jgroups.util.UUID;

/**
 * The part of JGroups' stack above its failure detection: keeps each suspicion to itself until the group has asked the suspected member directly.
 * JGroups' own VERIFY_SUSPECT2 asks over the same connections that are in doubt, and always waits for its whole limit.
 */
final class SuspicionProtocol extends Protocol {
    private final Consumer<Incarnation> onSilence;
    private final Consumer<Incarnation> onHeard;

    /**
     * @param onSilence hears of a run whose heartbeats are missing; must not wait
     * @param onHeard hears of a run whose heartbeats came again; must not wait
     */
    SuspicionProtocol(Consumer<Incarnation> onSilence, Consumer<Incarnation> onHeard) {
        this.onSilence = onSilence;
        this.onHeard = onHeard;
    }

    @Override
    public Object up(Event event) {
        switch (event.getType()) {
            case Event.SUSPECT -> {
                Collection<Address> suspects = event.arg();
                suspects.forEach(address -> onSilence.accept(incarnation(address)));
                return null;
            }
            case Event.UNSUSPECT -> onHeard.accept(incarnation(event.arg()));
            default -> { }
        }
        return up_prot.up(event);
    }

    /** Lets JGroups remove a run from its view. */
    void confirm(Incarnation run) {
        up_prot.up(new Event(Event.SUSPECT, List.of(address(run))));
    }

    /** Lets the failure detection begin anew with a run. */
    void refute(Incarnation run) {
        down_prot.down(new Event(Event.UNSUSPECT, address(run)));
    }

    static UUID address(Incarnation run) {
        return new UUID(run.high(), run.low());
    }

    static Incarnation incarnation(Address address) {
        return address instanceof UUID id ? new Incarnation(id.getMostSignificantBits(), id.getLeastSignificantBits()) : Incarnation.NONE;
    }
}
