package dev.understudy.net.wire;

import java.io.ObjectInputFilter;

/**
 * The second wall in front of Java's deserialization, for the case that a server sends what none of ours does: Ratis reads errors.
 * From then on the process deserializes nothing but errors, classes of java.lang and java.util, and Ratis' own.
 */
public final class DeserializationGuard {
    private static final int DEPTH_LIMIT = 20;
    private static final int ARRAY_LIMIT = 10_000;

    private DeserializationGuard() {
    }

    /** Sets the filter of the whole process, unless the operator has set one on the JVM's command line. Any thread may call, as often as it likes. */
    public static void enforce() {
        if (ObjectInputFilter.Config.getSerialFilter() == null) {
            try {
                ObjectInputFilter.Config.setSerialFilter(DeserializationGuard::check);
            } catch (IllegalStateException setMeanwhile) {
                // By another member of this process: it is the same.
            }
        }
    }

    private static ObjectInputFilter.Status check(ObjectInputFilter.FilterInfo info) {
        if (info.depth() > DEPTH_LIMIT || info.arrayLength() > ARRAY_LIMIT) {
            return ObjectInputFilter.Status.REJECTED;
        }
        Class<?> type = info.serialClass();
        while (type != null && type.isArray()) {
            type = type.getComponentType();
        }
        if (type == null || type.isPrimitive()) {
            return ObjectInputFilter.Status.UNDECIDED;
        }
        String room = type.getPackageName();
        boolean isKnown = room.equals("java.lang") || room.equals("java.util") || room.startsWith("org.apache.ratis.")
                || type.getClassLoader() == null && Throwable.class.isAssignableFrom(type);
        return isKnown ? ObjectInputFilter.Status.ALLOWED : ObjectInputFilter.Status.REJECTED;
    }
}
