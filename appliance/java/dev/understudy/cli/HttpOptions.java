package dev.understudy.cli;

import dev.understudy.serve.configuration.AdministrationException;
import dev.understudy.server.http.HttpSettings;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.UnaryOperator;

/** The options of a server or a witness about what it answers over HTTP. */
public final class HttpOptions {
    private String address;
    private String token;
    private final Set<String> readers = new HashSet<>();

    public List<Option> options() {
        return List.of(Option.required("http", value -> address = value).yielding(),
                Option.required("http-token", value -> token = value).yielding(), Option.required("http-reader", readers::add).yielding());
    }

    /**
     * What the options say; null when nothing is to be answered.
     *
     * @param tls the options about certificates, which are needed where others can connect
     * @param lasting makes the name of a file one that stays right
     */
    public HttpSettings settings(TlsOptions tls, UnaryOperator<String> lasting) {
        if (address == null) {
            if (token != null) {
                throw new FatalException("--http-token=" + token + ": requires --http");
            } else if (!readers.isEmpty()) {
                throw new FatalException("--http-reader: requires --http");
            }
            return null;
        }
        HttpSettings settings = new HttpSettings(parse(), token == null ? null : Path.of(lasting.apply(token)), Set.copyOf(readers));
        if (token != null && (!Files.isReadable(settings.token()) || Files.isDirectory(settings.token()))) {
            throw new FatalException("--http-token=" + token + ": not a readable file");
        } else if (readers.contains("")) {
            throw new FatalException("--http-reader needs the name of a certificate");
        } else if (!readers.isEmpty() && settings.isLocal()) {
            throw new FatalException("--http-reader needs TLS, which a loopback --http address does not use; use --http-token, or another address");
        } else if (!settings.isLocal() && (tls.privateKey() == null || tls.certificate() == null || tls.caCert() == null)) {
            throw new FatalException("--http=" + address + ": a non-loopback address uses TLS, which needs --private-key, --certificate and --ca-cert");
        }
        return settings;
    }

    private InetSocketAddress parse() {
        try {
            return HttpSettings.address(address);
        } catch (AdministrationException e) {
            throw new FatalException("--http=" + address + ": " + e.getMessage());
        }
    }
}
