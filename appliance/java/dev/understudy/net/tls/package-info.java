/**
 * TLS as the options of Open vSwitch's programs describe it ("SSL/TLS options" of ovsdb-server(1)): who we are, whose certificates are accepted, and in which
 * versions and ciphers is spoken.
 *
 * <p>{@link dev.understudy.net.tls.TlsSettings} name files; a {@link dev.understudy.net.tls.TlsContext} is what they held at one moment, and makes both sides
 * of a handshake from it. A process that runs for long has one {@link dev.understudy.net.tls.Tls}, which reads them again when they have changed. What a
 * certificate says about its owner's being a server of the databases is a {@link dev.understudy.net.tls.ServerProof}.
 *
 * <p>Invariants: files that cannot be used never replace what was read before; a private key is in use only with the certificate that belongs to it; names of
 * hosts are not compared with certificates, since the CAs of the field vouch for members and not for hosts.
 * docs/decisions/tls.md explains the choice of engines.
 */
package dev.understudy.net.tls;
