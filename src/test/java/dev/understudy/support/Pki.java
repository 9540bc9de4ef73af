package dev.understudy.support;

import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** Makes NAME.key and NAME.pem with openssl, with any key, validity and extensions. */
public record Pki(Path directory) {
    public static final String RSA = "-algorithm RSA";
    public static final String P256 = curve("P-256");
    public static final String CA = "basicConstraints=critical,CA:TRUE";
    public static final String LEAF = "basicConstraints=CA:FALSE";

    public static String curve(String name) {
        return "-algorithm EC -pkeyopt ec_paramgen_curve:" + name;
    }

    public static String rsa(int bits) {
        return RSA + " -pkeyopt rsa_keygen_bits:" + bits;
    }

    public void shell(String script) {
        Program.of("sh", "-ec", script).in(directory).output();
    }

    private String ca(String name) {
        return ("touch %1$s.index; printf '[ca]\\ndefault_ca=c\\n[c]\\ndatabase=%1$s.index\\nnew_certs_dir=.\\nrand_serial=yes\\nunique_subject=no\\n"
                + "default_md=default\\ndefault_days=90\\ndefault_crl_days=30\\npolicy=p\\n[p]\\ncommonName=supplied\\n' > %1$s.cnf; "
                + "openssl ca -batch -notext -config %1$s.cnf -keyfile %1$s.key -cert %1$s.pem ").formatted(name);
    }

    /**
     * @param name a part from "@" on is not in the subject
     * @param key options of {@code openssl genpkey}, or the name of a key to reuse
     * @param options of {@code openssl ca}
     * @param extensions none for version 1
     */
    public String make(String name, String issuer, String key, String options, String... extensions) {
        shell((key.startsWith("-") ? "openssl genpkey " + key + " -out " : "cp " + key + ".key ") + name + ".key; "
                + "openssl req -new -key %s.key -subj /CN=%s -out request; ".formatted(name, name.replaceFirst("@.*", ""))
                + "echo '" + String.join("\n", extensions) + "' > extensions; " + ca(issuer) + "-in request -out " + name + ".pem " + options
                + (name.equals(issuer) ? " -selfsign" : "") + (extensions.length > 0 ? " -extfile extensions" : ""));
        return name;
    }

    public String root(String name) {
        return make(name, name, P256, "", CA);
    }

    public String leaf(String name, String issuer) {
        return make(name, issuer, P256, "", LEAF);
    }

    /** Replaces ISSUER.crl in one step, with some more certificates on it. */
    public void revoke(String issuer, String... names) {
        Stream.of(names).forEach(name -> shell(ca(issuer) + "-revoke " + name + ".pem"));
        shell(ca(issuer) + "-gencrl -out list; mv list " + issuer + ".crl");
    }

    public String file(String name) {
        return directory.resolve(name).toString();
    }

    public List<String> options(String name, String trusted) {
        return List.of("--private-key=" + file(name + ".key"), "--certificate=" + file(name + ".pem"), "--ca-cert=" + file(trusted + ".pem"));
    }
}
