package dev.understudy.server.http;

import dev.understudy.base.memory.Reservation;
import java.util.List;
import java.util.Map;

/**
 * What is asked of a page.
 *
 * @param parameters what stands behind the question mark, by name
 * @param isAuthorized whether whoever asks may be told what databases contain
 * @param memory is charged for the answer
 */
record PageQuery(Map<String, List<String>> parameters, boolean isAuthorized, Reservation memory) {
    /** The first value of a parameter, or null. */
    String get(String name) {
        List<String> values = parameters.get(name);
        return values == null ? null : values.getFirst();
    }
}
