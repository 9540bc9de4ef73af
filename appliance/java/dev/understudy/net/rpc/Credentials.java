package dev.understudy.net.rpc;

import dev.understudy.net.tls.Tls;
import dev.understudy.net.tls.TlsEngines;
import java.io.IOException;

/**
 * What a member shows the others over TLS, and whom it accepts.
 *
 * @param isSecret whether it applies to {@code tcp:} addresses too
 */
public record Credentials(Engines engines, boolean isSecret) {
    /** Called for each connection, because files may have changed. */
    public interface Engines {
        TlsEngines get() throws IOException;
    }

    public static Credentials ofCertificates(Tls tls) {
        return new Credentials(tls::memberEngines, false);
    }

    /** Returns null if connections to an address use no TLS. The listening member's address decides, never the network's answer. */
    public Credentials at(Address address) {
        return address.isSsl() || isSecret && !address.isUnix() ? this : null;
    }
}
