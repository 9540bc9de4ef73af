package dev.understudy.support;

import dev.understudy.support.pair.Member;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Makes {@link ServerProcess}, {@link Member} and {@link Program#start} run our servers inside the test's JVM, as {@link EmbeddedServer}s. A server that has
 * its own environment, JVM options, log levels or network namespace is still a process.
 */
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.TYPE, ElementType.METHOD})
@ExtendWith(EmbeddingExtension.class)
public @interface EmbeddedServers {
    /** False on a method overrides its class, for a test of signals, recovery from a crash, rate limits or counters. */
    boolean value() default true;
}
