package dev.understudy.net.tls;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import javax.net.ssl.KeyManager;
import javax.net.ssl.TrustManager;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * TLS for all remotes of the process. The files that the settings name are looked at before each handshake and read again when one of
 * them has changed; connections that are open stay as they are. Files that cannot be used are complained about, and what was read before
 * stays in use. Nothing of TLS is loaded into the program before settings name a key or a TLS connection begins. Any thread may call.
 */
public final class Tls {
    private static final Logger LOG = LoggerFactory.getLogger("stream_ssl");

    private final Executor background;
    private final StrangerFilter strangers = new StrangerFilter();
    private volatile TlsSettings settings = TlsSettings.NONE;
    private TlsSettings loadedSettings;
    private List<Object> loadedStamps = List.of();
    private volatile TlsContext context;
    /** Why the files that the settings name did not do when they were read last, or null. */
    private volatile String trouble;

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
                background.execute(this::refresh);
            }
        }
    }

    /** What a handshake made now is to use; null when the settings or their files do not do, which has been logged. Reads files. */
    public TlsContext current() {
        return refresh();
    }

    /** What the files said when they were read last, or null. Nothing waits. */
    public TlsContext loaded() {
        return context;
    }

    /** Who we are at each handshake, for a library that does TLS itself. */
    public KeyManager keyManager() {
        return TlsMembers.key(this);
    }

    /** Whom we believe at each handshake, for a library that does TLS itself. */
    public TrustManager trustManager() {
        return TlsMembers.trust(this);
    }

    StrangerFilter strangers() {
        return strangers;
    }

    /** Reads files that have changed, although no connection needs them yet. When this returns, a handshake can be made at once. Blocks. */
    public void look() {
        if (settings.isComplete()) {
            refresh();
        }
    }

    /** Why no handshake can be made, as far as is known; or null. Nothing waits. */
    public String obstacle() {
        return !settings.isComplete() ? "a private key, a certificate and a CA certificate must be configured" : context != null ? null : trouble;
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
    private synchronized TlsContext refresh() {
        TlsSettings wanted = settings;
        List<Object> stamps = stamps(wanted);
        if (wanted.equals(loadedSettings) && stamps.equals(loadedStamps)) {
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
            OpenSslProvider.install();
            TlsContext loaded = TlsContext.load(wanted);
            if (context == null) {
                TlsRehearsal.run(loaded);
            } else {
                LOG.info("certificate files have changed and were read again, valid until {}", loaded.notAfter().toInstant());
            }
            context = loaded;
            trouble = null;
            if (loaded.isStranger()) {
                LOG.warn("certificate {} carries no name of --ssl-server-certificates={}: other servers that are told the same refuse this one",
                        wanted.certificate(), wanted.serverCertificates());
            }
        } catch (TlsContext.UnusableException problem) {
            trouble = problem.getMessage();
            LOG.error("{}{}", problem.getMessage(), context == null ? "" : "; what was read before stays in use");
        }
        return context;
    }

    private static List<Object> stamps(TlsSettings settings) {
        List<Object> stamps = new ArrayList<>();
        for (Path path : new Path[] {settings.privateKey(), settings.certificate(), settings.trustPath(),
            settings.peerCaCertificate()}) {
            try {
                stamps.add(path == null ? "" : Files.getLastModifiedTime(path));
                stamps.add(path == null ? "" : Files.size(path));
            } catch (IOException missing) {
                stamps.add("missing");
            }
        }
        return stamps;
    }
}
