package dev.understudy.net.group;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jgroups.Address;
import org.jgroups.View;
import org.jgroups.protocols.FD_ALL3;
import org.jgroups.util.UUID;

/**
 * JGroups' {@code FD_ALL3} over a fixed view. It counts checks and reads no clock, so a pause of this process counts against no member.
 * The group supplies the heartbeats and the timer, so the protocol needs no channel and no thread of its own. Thread-safe.
 */
final class FailureDetector extends FD_ALL3 {
    /** How often a member sends a heartbeat, and calls {@link #check}. */
    static final int HEARTBEAT_MS = 600;
    /** A member is reported at the first check after it was silent for this long. */
    static final int SILENCE_LIMIT_MS = 1_800;

    private final Map<String, Address> addresses = new HashMap<>();
    private final Consumer<String> onSilence;
    private final Runnable checker = createTimeoutChecker();

    /** @param onSilence called at each check for each member that is silent; must not block */
    FailureDetector(GroupSettings settings, Consumer<String> onSilence) {
        this.onSilence = onSilence;
        settings.members().forEach(member -> addresses.put(member.name(), new UUID(0, addresses.size())));
        setAddress(addresses.get(settings.name()));
        setInterval(HEARTBEAT_MS).setTimeout(SILENCE_LIMIT_MS);
        handleViewChange(View.create(getAddress(), 0, addresses.values()));
    }

    void heard(String member) {
        update(addresses.get(member), false, false);
    }

    /** Call on one thread, with a fixed delay. */
    void check() {
        checker.run();
    }

    @Override
    protected void suspect(List<Address> silent) {
        addresses.forEach((member, address) -> {
            if (silent.contains(address)) {
                onSilence.accept(member);
            }
        });
    }

    @Override
    protected void startHeartbeatSender() {
        // The group's heartbeats carry its status.
    }

    @Override
    protected void startTimeoutChecker() {
        // The group calls check.
    }
}
