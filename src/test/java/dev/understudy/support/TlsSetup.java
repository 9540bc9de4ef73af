package dev.understudy.support;

import dev.understudy.net.tls.TlsProperties;
import org.junit.jupiter.api.extension.Extension;

/** Configures the JDK's TLS as the programs do, before any test can load it with the defaults. */
public final class TlsSetup implements Extension {
    static {
        TlsProperties.set();
    }
}
