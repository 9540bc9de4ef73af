package dev.understudy.net.tls;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * TLS for all remotes of the process. The files that the settings name are looked at before each handshake and read again when one of
 * them has changed; open connections stay, unless revoked. An unusable key or certificate is logged, and the earlier one
 * stays in use. While the CAs or revocation lists are unusable, every handshake fails.
 * Nothing of TLS is loaded into the program before settings name a key or a TLS connection begins. Any thread may call.
 */
public final class Tls {
    private static final Logger LOG = LoggerFactory.getLogger("stream_ssl");

    private final Executor background;
    private final RevocationWatch revocations = new RevocationWatch();
    /** The handshakes that wait for a check of the files that has not begun. Guarded by itself. */
    private final List<Consumer<TlsContext>> waiting = new ArrayList<>();
    private volatile TlsSettings settings = TlsSettings.NONE;
    private TlsSettings loadedSettings;
    private List<Object> loadedStamps = List.of();
    private volatile TlsContext context;
    /** Why the files that the settings name did not do when they were read last, or null. */
    private volatile String trouble;
    private volatile boolean keepsIdentity;

    /** @param background reads files that nobody waits for */
    public Tls(Executor background) {
        this.background = background;
    }

    /**
     * Uses these settings from now on. The files are read in the background, so that nobody waits for it. What settings lack is complained about only when a
     * connection needs it: they may be columns of a database that nobody has filled yet.
     */
    public void configure(TlsSettings newSettings) {
        if (!newSettings.equals(settings)) {
            settings = newSettings;
            if (newSettings.isComplete()) {
                background.execute(this::current);
            }
        }
    }

    /** Whether a key and certificate that are loaded stay in use, whatever becomes of their files. CAs and revocation lists are still reread. */
    public void setKeepsIdentity(boolean keeps) {
        keepsIdentity = keeps;
    }

    /** What a handshake made now is to use; null when the settings or their files do not do, which has been logged. Reads files. */
    public TlsContext current() {
        return refresh(false);
    }

    /**
     * Passes on the result of {@link #current} without blocking the caller. The handshakes of a storm share one check of the files, but each gets a check
     * that began after its call.
     *
     * @param thread where the files are read and {@code handshake} runs; the same for all calls
     */
    public void withCurrent(Executor thread, Consumer<TlsContext> handshake) {
        boolean isFirst;
        synchronized (waiting) {
            isFirst = waiting.isEmpty();
            waiting.add(handshake);
        }
        if (isFirst) {
            thread.execute(this::serveWaiting);
        }
    }

    private void serveWaiting() {
        List<Consumer<TlsContext>> batch;
        synchronized (waiting) {
            batch = List.copyOf(waiting);
            waiting.clear();
        }
        TlsContext now = current();
        batch.forEach(handshake -> handshake.accept(now));
    }

    /** What the files said when they were read last, or null. Nothing waits. */
    public TlsContext loaded() {
        return context;
    }

    /** The engines for a handshake made now, or null as from {@link #current}. */
    public TlsEngines engines() {
        TlsContext now = current();
        return now == null ? null : now.engines();
    }

    /** The engines for a handshake between members of a cluster. Reads files. */
    public TlsEngines memberEngines() throws IOException {
        return Optional.ofNullable(current()).orElseThrow(() -> new IOException(obstacle())).memberEngines();
    }

    /** Reads changed files, and retries unusable ones, whose fault may not have been in the file. Call regularly. Blocks. */
    public void look() {
        if (settings.isComplete()) {
            refresh(true);
        }
    }

    /** Why no handshake can be made, as far as is known; or null. Nothing waits. */
    public String obstacle() {
        TlsSettings now = settings;
        if (!now.isComplete()) {
            return "TLS lacks a value for" + (now.privateKey() == null ? " --private-key" : "") + (now.certificate() == null ? " --certificate" : "")
                    + (now.trust() == null ? " --ca-cert" : "") + " (adding an option needs a restart; filling its database column does not)";
        }
        return context != null ? null : trouble;
    }

    /** Whether the CAs or revocation lists have become unusable, so that only the open connections work. */
    public boolean refusesPeers() {
        return revocations.fault() != null;
    }

    /** Why the files cannot be used although earlier ones are still loaded, so that a restart would lose TLS; or null. */
    public String staleFiles() {
        return context == null ? null : trouble;
    }

    /** Until when our certificate is valid; null when none is loaded. */
    public Instant certificateValidUntil() {
        TlsContext now = context;
        return now == null ? null : now.notAfter().toInstant();
    }

    /** Whether our certificate is loaded, and too old. */
    public boolean hasExpired() {
        Instant end = certificateValidUntil();
        return end != null && end.isBefore(Instant.now());
    }

    /** The context for what the settings and their files say now; null when there is none, which has been logged. May read files. */
    private synchronized TlsContext refresh(boolean retries) {
        TlsSettings wanted = settings;
        boolean keeps = keepsIdentity && context != null;
        List<Object> stamps = stamps(wanted, keeps);
        if (wanted.equals(loadedSettings) && stamps.equals(loadedStamps) && !(retries && trouble != null)) {
            return context;
        }
        boolean sameOptions = wanted.equals(loadedSettings);
        loadedSettings = wanted;
        loadedStamps = stamps;
        if (!TlsContext.isComplete(wanted)) {
            context = null;
            return null;
        }
        if (wanted.trust() instanceof TlsSettings.TrustAnyone && !sameOptions) {
            LOG.warn("Peer certificate validation disabled (this is a security risk)");
        }
        try {
            TlsContext loaded = keeps ? context.withSameIdentity(wanted, revocations) : TlsContext.load(wanted, revocations);
            if (!keeps && context != null || trouble != null) {
                LOG.info("certificate files have changed and were read again; the certificate is valid until {}", loaded.notAfter().toInstant());
            }
            context = loaded;
            trouble = null;
            revocations.setFault(null);
            if (loaded.nativeObstacle() != null) {
                LOG.info("using the JDK's TLS, which takes more CPU time, because {}; no action is needed", loaded.nativeObstacle());
            }
            if (loaded.isStranger()) {
                LOG.warn("certificate {} matches no name in --ssl-server-certificates={}, so servers with this list refuse it; add its name on all servers",
                        wanted.certificate(), wanted.serverCertificates());
            }
        } catch (TlsContext.UnusableException problem) {
            String fault = context == null || rereadAuthorities(wanted) ? problem.getMessage() : revocations.fault();
            if (!fault.equals(trouble)) {
                LOG.error("{}; {} until this is corrected (a running server rereads changed files)", fault,
                        context == null || refusesPeers() ? "TLS connections fail" : "still using the previously loaded TLS files");
            }
            trouble = fault;
        }
        return context;
    }

    /** A fault in our own key must not delay a revocation. Returns whether peers can be verified. */
    private boolean rereadAuthorities(TlsSettings wanted) {
        try {
            context = context.withCurrentAuthorities(wanted, revocations);
            revocations.setFault(null);
        } catch (TlsContext.UnusableException problem) {
            revocations.setFault(problem.getMessage());
        }
        return !refusesPeers();
    }

    private static List<Object> stamps(TlsSettings settings, boolean keepsIdentity) {
        List<Object> stamps = new ArrayList<>();
        for (Path path : new Path[] {keepsIdentity ? null : settings.privateKey(), keepsIdentity ? null : settings.certificate(), settings.trustPath(),
            settings.peerCaCertificate(), settings.crl()}) {
            try {
                // The change time also covers a chown that makes a file readable.
                stamps.add(path == null ? "" : Files.readAttributes(path, "unix:ctime,ino,size"));
            } catch (IOException missing) {
                stamps.add("missing");
            }
        }
        return stamps;
    }
}
