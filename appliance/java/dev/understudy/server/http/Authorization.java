package dev.understudy.server.http;

import dev.understudy.serve.access.Authentication;
import dev.understudy.serve.access.Principal;
import dev.understudy.store.disk.IoErrors;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.Base64;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the principal of an HTTP request. A reader has a certificate that --http-reader names, or the token: as bearer token, or as password with any
 * user name, which is how browsers ask for it. Every hypervisor has a certificate from the CA, so that alone never shows the contents of a database.
 */
final class Authorization {
    private static final Logger LOG = LoggerFactory.getLogger("http");
    /** What is shorter can be guessed. */
    static final int TOKEN_MIN_BYTES = 16;
    private static final String BEARER = "Bearer ";
    private static final String BASIC = "Basic ";

    /**
     * What a request shows of who sends it.
     *
     * @param authorization the header of that name, or null
     * @param host the header of that name, or null
     * @param commonName of the verified client certificate; null without one
     * @param names all names in that certificate
     */
    record Credentials(String authorization, String host, String commonName, Set<String> names) {}

    private final boolean isLocal;
    private final Path token;
    private final Set<String> readers;
    private final Authentication authentication;

    Authorization(HttpSettings settings, Authentication authentication) {
        this.authentication = authentication;
        isLocal = settings.isLocal();
        token = settings.token();
        readers = settings.readers();
    }

    /** Reads the file of the token. */
    Principal principal(Credentials credentials) {
        return authentication.named(credentials.names()).orElseGet(() -> Principal.of(
                isReader(credentials) ? Principal.Kind.READER : isObserver(credentials) ? Principal.Kind.OBSERVER : Principal.Kind.STRANGER));
    }

    /** A local client or any verified certificate may observe, but only while no option says who has access. */
    private boolean isObserver(Credentials credentials) {
        return token == null
                && (isLocal ? isAddress(credentials.host()) : credentials.commonName() != null && readers.isEmpty() && !authentication.namesAdministrators());
    }

    /**
     * Whether the client asked for this host by its address. A page from elsewhere in a browser on this host can have its own name lead here, and would then
     * be let read the answer.
     */
    private static boolean isAddress(String host) {
        return host == null || host.matches("localhost(:\\d+)?|[0-9.]+(:\\d+)?|\\[[0-9a-fA-F:.]+](:\\d+)?");
    }

    private boolean isReader(Credentials credentials) {
        return credentials.commonName() != null && readers.contains(credentials.commonName())
                || token != null && credentials.authorization() != null && isToken(shown(credentials.authorization()));
    }

    /** Whether credentials are of a scheme, whose name may be written in any case (RFC 9110, section 11.1). */
    private static boolean isOf(String scheme, String authorization) {
        return authorization.regionMatches(true, 0, scheme, 0, scheme.length());
    }

    private static byte[] shown(String authorization) {
        if (isOf(BEARER, authorization)) {
            return authorization.substring(BEARER.length()).strip().getBytes(StandardCharsets.UTF_8);
        } else if (isOf(BASIC, authorization)) {
            try {
                String pair = new String(Base64.getDecoder().decode(authorization.substring(BASIC.length()).strip()), StandardCharsets.UTF_8);
                return pair.substring(pair.indexOf(':') + 1).getBytes(StandardCharsets.UTF_8);
            } catch (IllegalArgumentException e) {
                return new byte[0];
            }
        }
        return new byte[0];
    }

    /** Read anew each time, so that a token can be changed while the server runs. */
    private boolean isToken(byte[] shown) {
        try {
            byte[] wanted = Files.readString(token).strip().getBytes(StandardCharsets.UTF_8);
            return wanted.length >= TOKEN_MIN_BYTES && MessageDigest.isEqual(wanted, shown);
        } catch (IOException e) {
            LOG.warn("cannot read the --http-token file {}: {}; every token is rejected until it is readable", token, IoErrors.reason(e));
            return false;
        }
    }

    /** The answer for whom an answer is not meant. */
    HttpAnswer refusal() {
        return token != null ? HttpAnswer.text(HttpAnswer.UNAUTHORIZED, "authorization required: send the token from the server's --http-token file; "
                + "a token shorter than " + TOKEN_MIN_BYTES + " bytes is always rejected")
                : HttpAnswer.text(HttpAnswer.FORBIDDEN, "authorization required: use a certificate that --http-reader names, or restart with "
                + "--http-token=FILE and send that token" + (isLocal ? "; /metrics and /status need neither if the URL has an IP address or localhost" : ""));
    }
}
