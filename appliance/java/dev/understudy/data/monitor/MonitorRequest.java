package dev.understudy.data.monitor;

import dev.understudy.data.value.UuidAtom;
import java.util.Arrays;

/**
 * A request for a monitor, understood and checked.
 *
 * @param id the JSON text by which the client calls the monitor
 * @param lastId the transaction up to which the client knows the contents, or the zero UUID
 * @param tellsIds whether the client is told transaction ids; the zero UUID otherwise
 */
public record MonitorRequest(MonitorMethod method, byte[] id, SharedViewKey key, UuidAtom lastId, boolean tellsIds) {
    private static final byte[] NO_NAME = {'n', 'u', 'l', 'l'};

    /**
     * The same for a standalone database, where the peer tells no ids. Whoever calls a monitor null is ovsdb-client, which only prints them,
     * for scripts that know the peer's output: it is told ids when it has named one itself.
     */
    public MonitorRequest ofStandalone() {
        return new MonitorRequest(method, id, key, lastId, tellsIds && !(lastId.equals(UuidAtom.ZERO) && isUnnamed(id)));
    }

    /** The same for a relay, which gets {@link UpdateFormat#EXACT_DIFFERENCES}. */
    public MonitorRequest ofRelay() {
        return key.format() != UpdateFormat.DIFFERENCES ? this
                : new MonitorRequest(method, id, new SharedViewKey(key.spec(), key.filters(), UpdateFormat.EXACT_DIFFERENCES), lastId, tellsIds);
    }

    /** Whether a monitor's id is null, as that of ovsdb-client is. */
    static boolean isUnnamed(byte[] id) {
        return Arrays.equals(id, NO_NAME);
    }
}
