package dev.understudy.net.socket;

import java.util.Properties;

/** Spares Netty what it would set up when its classes load: channel ids, a flight recorder and leak sampling. That is a fifth of a server's start. */
public final class NettyProperties {
    private NettyProperties() {}

    /** Call before using Netty. The operator's own properties take precedence. */
    public static void set() {
        Properties properties = System.getProperties();
        properties.putIfAbsent("io.netty.machineId", "02:00:00:00:00:00:00:01");
        properties.putIfAbsent("io.netty.processId", "1");
        properties.putIfAbsent("io.netty.initialSeedUniquifier", Long.toString(System.nanoTime() | 1));
        properties.putIfAbsent("io.netty.jfr.enabled", "false");
        properties.putIfAbsent("io.netty.leakDetection.level", "disabled");
    }
}
