package dev.understudy.net.rpc;

import dev.understudy.net.wire.DeserializationGuard;
import java.util.List;
import java.util.logging.Level;
import java.util.logging.Logger;

/**
 * What is inside Ratis and does not know of us: gRPC writes to java.util.logging, which writes to standard error; Netty unpacks a native library to a temporary
 * directory that is of no use here; and errors come from other members as serialized objects, of which no others are to be made than those.
 */
public final class QuietGrpc {
    private static final String PACKAGE = "org.apache.ratis.thirdparty.";

    /** Loggers are forgotten, with their levels, when nobody holds them. */
    private static final List<Logger> LOGGERS = silenced();

    private QuietGrpc() {}

    private static List<Logger> silenced() {
        System.setProperty(PACKAGE + "io.netty.transport.noNative", "true");
        DeserializationGuard.enforce();
        Logger logger = Logger.getLogger(PACKAGE + "io.grpc");
        logger.setLevel(Level.OFF);
        return List.of(logger);
    }

    /** To be called before anything of Ratis is used. */
    public static void settle() {
        if (LOGGERS.isEmpty()) {
            throw new AssertionError("gRPC's loggers are not configured");
        }
    }
}
