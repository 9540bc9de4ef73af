package dev.understudy.serve.access;

import dev.understudy.net.tls.ServerCertificates;
import dev.understudy.serve.configuration.TlsNames;
import java.util.Optional;
import java.util.Set;

/**
 * Finds a connection's principal. Without {@code --ssl-admin-certificates} the remote decides, as in Open vSwitch. With it, the certificate decides first.
 * Immutable.
 */
public final class Authentication {
    /** Null unless the option names them; then the servers are named too. */
    private final ServerCertificates administrators;
    private final ServerCertificates servers;

    public Authentication(TlsNames tls) {
        administrators = tls.adminCertificates() == null ? null : ServerCertificates.parse(tls.adminCertificates());
        servers = administrators == null ? null : ServerCertificates.parse(tls.serverCertificates());
    }

    /** Whether rights follow the certificate. */
    public boolean namesAdministrators() {
        return administrators != null;
    }

    /**
     * The principal that a certificate gives on every TLS port, if any.
     *
     * @param certificate the names in a verified certificate
     */
    public Optional<Principal> named(Set<String> certificate) {
        if (administrators == null) {
            return Optional.empty();
        }
        return servers.includesAny(certificate) ? Optional.of(Principal.SERVER)
                : administrators.includesAny(certificate) ? Optional.of(Principal.ADMINISTRATOR)
                : Optional.empty();
    }

    /**
     * The principal of a client that is not {@link #named}.
     *
     * @param role the remote's role; empty for none
     * @param name the common name in the client's certificate, or null
     */
    public Principal ofRemote(boolean isTls, boolean isReadOnly, String role, String name) {
        if (!role.isEmpty()) {
            return new Principal(isReadOnly ? Principal.Kind.READER : Principal.Kind.CLIENT, role, name, namesAdministrators());
        }
        return Principal.of(isReadOnly ? Principal.Kind.READER : isTls && namesAdministrators() ? Principal.Kind.STRANGER : Principal.Kind.ADMINISTRATOR);
    }
}
