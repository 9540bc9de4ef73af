package dev.understudy.cli;

import dev.understudy.net.tls.ServerCertificates;

/** Checks the options that name the certificates of servers and administrators, for the server and for the command that sets one up. */
public final class CertificateOptions {
    private static final String SERVERS = "--ssl-server-certificates";
    private static final String ADMINISTRATORS = "--ssl-admin-certificates";

    private CertificateOptions() {}

    /**
     * Each list is null if its option was not given.
     *
     * @throws FatalException if a list cannot take effect
     */
    public static void check(String servers, String administrators, TlsOptions tls) {
        checkList(SERVERS, servers, tls);
        checkList(ADMINISTRATORS, administrators, tls);
        if (administrators != null && servers == null) {
            throw wrong(ADMINISTRATORS, administrators, "requires " + SERVERS + ", which names the certificates of this server and of its partners");
        }
    }

    private static void checkList(String option, String names, TlsOptions tls) {
        if (names == null) {
            return;
        } else if (tls.privateKey() == null) {
            throw wrong(option, names, "requires TLS, which is off without --private-key");
        } else if ("none".equals(tls.caCert())) {
            throw wrong(option, names, "requires certificate verification, which --ca-cert=none disables");
        }
        try {
            ServerCertificates.parse(names);
        } catch (IllegalArgumentException e) {
            throw wrong(option, names, e.getMessage());
        }
    }

    private static FatalException wrong(String option, String names, String why) {
        return new FatalException(option + "=" + names + ": " + why);
    }
}
