package dev.understudy.net.group;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What goes wrong between members is tried again all the time. This says each thing once, and again only after something else was said of the same
 * member or place, so that a log of days stays readable. Any thread may call.
 */
final class RepeatedWarnings {
    private static final Logger LOG = LoggerFactory.getLogger("group");
    private static final int PLACES_LIMIT = 256;

    private final Map<String, String> said = new ConcurrentHashMap<>();

    /** Says something about a member or a place, unless it was the last that was said about it. */
    void about(String place, String text) {
        if (said.size() >= PLACES_LIMIT) {
            said.clear();
        }
        if (!text.equals(said.put(place, text))) {
            LOG.warn("{}", text);
        }
    }

    /** All is well with a member or a place. */
    void settle(String place) {
        said.remove(place);
    }
}
