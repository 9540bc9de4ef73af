package dev.understudy.server.http;

import dev.understudy.net.tls.Tls;
import dev.understudy.net.tls.TlsContext;
import dev.understudy.server.metrics.CopyStatus;
import io.netty.util.NetUtil;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The process that speaks HTTP for a server, as that server sees it; {@link HttpMain} is its program. It ends when the server does, however that ends. */
final class HttpProcess implements AutoCloseable {
    /** After so long at most the server tells how it fares, though nothing has changed. */
    static final int HEARTBEAT_MS = 1_000;
    /**
     * Its heap is small, and takes no time to collect. Room is for the answers that clients have not taken yet. With 8 MB it would not start from the package's
     * archive for members.
     */
    private static final List<String> OPTIONS = List.of("-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-XX:-UsePerfData", "-Xms16m", "-Xmx128m",
            "-XX:+ExitOnOutOfMemoryError");
    /** Prefixes of the server's options that the process inherits: properties, caches and the limits on their use, and rights. */
    private static final List<String> SHARED_OPTIONS = List.of("-D", "-Xlog:", "-XX:AOTCache=", "-XX:SharedArchiveFile=", "-XX:+UseCompactObjectHeaders",
            "-XX:ErrorFile=", "--enable-native-access=", "--add-opens=", "--sun-misc-unsafe-memory-access=",
            "-XX:+UnlockDiagnosticVMOptions", "-XX:-AOT");
    private static final int END_LIMIT_SECONDS = 2;
    private static final Logger LOG = LoggerFactory.getLogger("http");

    private final Process process;
    private final MessageStream stream;
    private List<CopyStatus> toldCopies;
    private long toldNs = System.nanoTime() - TimeUnit.MILLISECONDS.toNanos(HEARTBEAT_MS);
    private TlsContext toldCertificates;

    private HttpProcess(Process process) throws IOException {
        this.process = process;
        this.stream = new MessageStream(process.getInputStream(), process.getOutputStream());
    }

    static HttpProcess start(HttpSettings settings) throws IOException {
        // Linux shares processors out among sessions first (sched(7), "The autogroup feature"): in its own it need not wait for the server's threads.
        List<String> command = new ArrayList<>(List.of("setsid", Path.of(System.getProperty("java.home"), "bin", "java").toString()));
        command.addAll(OPTIONS);
        String own = new String(Files.readAllBytes(Path.of("/proc/self/cmdline")), StandardCharsets.UTF_8);
        Stream.of(own.split("\0")).filter(word -> SHARED_OPTIONS.stream().anyMatch(word::startsWith)).forEach(command::add);
        command.addAll(List.of("-cp", System.getProperty("java.class.path"), HttpMain.class.getName(), NetUtil.toSocketAddressString(settings.address())));
        Process process = new ProcessBuilder(command).start();
        Thread.ofPlatform().daemon().name("http-log").start(() -> {
            try {
                process.errorReader().lines().forEach(LOG::warn);
            } catch (UncheckedIOException ended) {
                // Ending the process closes its streams.
            }
        });
        return new HttpProcess(process);
    }

    /** The next message. Blocks; one thread. */
    ProcessMessage receive() throws IOException {
        return stream.receive();
    }

    /** Any thread; may block. A process that has ended is told nothing: its end is noticed by who receives. */
    void send(ProcessMessage message) {
        try {
            stream.send(message);
        } catch (IOException ended) {
            LOG.debug("not told: {}", message, ended);
        }
    }

    /**
     * Tells how the server fares if that is news, or the time has come.
     *
     * @param tls what handshakes are to use, or null for no handshakes
     */
    void tell(List<CopyStatus> copies, Tls tls) {
        TlsContext certificates = tls == null ? null : tls.current();
        if (certificates != toldCertificates) {
            toldCertificates = certificates;
            send(new ProcessMessage.Certificates(certificates == null ? null : certificates.settings()));
        }
        boolean isDue = System.nanoTime() - toldNs >= TimeUnit.MILLISECONDS.toNanos(HEARTBEAT_MS);
        if (isDue || !Objects.equals(copies, toldCopies)) {
            toldCopies = copies;
            toldNs = System.nanoTime();
            send(new ProcessMessage.Health(copies));
        }
    }

    /** Ends it, and returns when its port is free. */
    @Override
    public void close() {
        process.destroyForcibly();
        try {
            process.waitFor(END_LIMIT_SECONDS, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
