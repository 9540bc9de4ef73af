package dev.understudy.serve.readiness;

import dev.understudy.net.group.Health;
import dev.understudy.net.group.SecretFiles;
import dev.understudy.net.socket.HostNames;
import dev.understudy.net.socket.IpText;
import dev.understudy.net.tls.Revocations;
import dev.understudy.net.tls.Tls;
import dev.understudy.net.tls.TlsContext;
import dev.understudy.serve.health.Finding;
import dev.understudy.serve.health.FindingCode;
import dev.understudy.serve.role.Remedy;
import dev.understudy.store.disk.DiskWatch;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/** The probes and warnings about a server's own host, which are the same for every service model. */
public final class HostProbes {
    private static final int EXPIRY_WARNING_DAYS = 14;

    /** A short-lived certificate needs a person only in this last part of its life. Tools such as cert-manager renew it earlier. */
    private static final int OVERDUE_PERCENT = 25;

    /** The free space that a successor needs beyond room for a compaction. */
    private static final long SPARE_BYTES = 16 << 20;

    private HostProbes() {}

    /** @param fileBytes the size of the database's file */
    public static Probe disk(String database, Path directory, LongSupplier fileBytes) {
        return Probe.local(database, FindingCode.DISK_PROBE, "", Remedy.of("check the disk", "df", "-h", directory.toString()).thenRun("dmesg"), () -> {
            long neededBytes = fileBytes.getAsLong() + SPARE_BYTES;
            if (Files.isDirectory(directory) && directory.toFile().getUsableSpace() < neededBytes) {
                throw new IOException(directory + " has less than the " + (neededBytes >> 20) + " MiB of free space that an active server needs");
            }
            String fault = DiskWatch.probe(directory).join();
            if (fault != null) {
                throw new IOException("cannot write to " + directory + ": " + fault);
            }
        });
    }

    /**
     * Checks that this server's own name would lead the others to it after a restart.
     *
     * @param handlesPlaceholder whether the server listens on every address if its name has Debian's placeholder
     */
    static void requireOwnName(String host, List<String> others, boolean handlesPlaceholder) throws IOException {
        InetAddress own = HostNames.resolve(host);
        if (own.isLoopbackAddress() && !IpText.isAddress(host) && !(handlesPlaceholder && HostNames.isPlaceholder(host, own))) {
            for (String other : others) {
                if (!HostNames.resolve(other).isLoopbackAddress()) {
                    throw new Probe.Failure(host + " resolves to the loopback address " + own.getHostAddress() + ", which " + other + " cannot reach",
                            "give " + host + " its real address in /etc/hosts, and restart this server");
                }
            }
        }
    }

    /** As {@link #requireOwnName}, for a cluster's member. */
    public static Probe memberName(String database, String host, List<String> others, boolean handlesPlaceholder) {
        return Probe.local(database, FindingCode.ADDRESS_PROBE, "", Remedy.of("check the name service", "getent", "hosts", host),
                () -> requireOwnName(host, others, handlesPlaceholder));
    }

    public static Probe secret(String option, SecretFiles files) {
        return Probe.local(Probe.ALL, FindingCode.SECRET_PROBE, option, Remedy.of("correct the file, and let the server's user read it"), () -> {
            files.reload();
            String fault = files.state().fault();
            if (fault != null) {
                throw new IOException(fault);
            }
        });
    }

    public static List<Finding> rotation(SecretFiles files) {
        return files.state().extras().stream().map(file -> new Finding(FindingCode.SECRET_ROTATION, file.toString(), Health.GOOD,
                "the secret in " + file + " is accepted too, because a secret rotation is in progress",
                "finish the rotation on all members; see /usr/share/doc/understudy/failover.md")).toList();
    }

    public static List<Finding> certificates(Tls tls, Instant now) {
        List<Finding> findings = new ArrayList<>();
        Optional.ofNullable(tls.staleFiles()).ifPresent(fault -> findings.add(new Finding(FindingCode.TLS_FILES_UNUSABLE, Health.DEGRADED,
                fault + (tls.refusesPeers() ? "; new TLS connections are refused, and open ones continue"
                        : "; the earlier key and certificate stay in use until this server restarts, and then TLS will fail"),
                "correct the file, and let the server's user read it")));
        Optional.ofNullable(tls.loaded()).map(TlsContext::chainFault).ifPresent(fault -> findings.add(new Finding(FindingCode.CERTIFICATE_CHAIN,
                Health.DEGRADED, "peers may refuse this server's certificate: " + fault,
                "replace the certificate, or the CA certificate if that is at fault; the server rereads the files without a restart")));
        List<X509Certificate> vital = Optional.ofNullable(tls.loaded()).map(TlsContext::vitalCertificates).orElse(List.of());
        Stream<X509Certificate> authorities = Stream.ofNullable(tls.loaded()).flatMap(context -> context.currentAuthorities().stream());
        for (X509Certificate certificate : Stream.concat(vital.stream(), authorities).distinct().toList()) {
            Instant end = certificate.getNotAfter().toInstant();
            Duration left = Duration.between(now, end);
            if (left.toDays() < EXPIRY_WARNING_DAYS) {
                String name = certificate.getSubjectX500Principal().getName();
                boolean isOverdue = isOverdue(certificate.getNotBefore().toInstant(), end, now);
                // Another CA may be retired, with no client left.
                Health health = vital.contains(certificate) && (isOverdue || left.isNegative()) ? Health.DEGRADED : Health.GOOD;
                findings.add(new Finding(FindingCode.CERTIFICATE_EXPIRY, name, health,
                        "the certificate of " + name + (left.isNegative() ? " expired at " : " expires at ") + end,
                        "renew it, or remove it if it is unused; the server rereads the files without a restart"));
            }
        }
        Optional.ofNullable(tls.loaded()).ifPresent(context -> findings.addAll(revocationLists(context.revocations(), now)));
        return findings;
    }

    private static List<Finding> revocationLists(Revocations revocations, Instant now) {
        List<Finding> findings = new ArrayList<>();
        for (String issuer : revocations.unverified()) {
            findings.add(new Finding(FindingCode.TLS_FILES_UNUSABLE, "list of " + issuer, Health.DEGRADED,
                    "a revocation list of " + issuer + " in --crl is not signed by any certificate in --ca-cert; the certificates on it are refused",
                    "add the certificate of that CA to --ca-cert, replace the list if it is damaged, or remove it if the CA is retired"));
        }
        revocations.terms().forEach((issuer, term) -> {
            boolean hasExpired = now.isAfter(term.due());
            if (hasExpired || Duration.between(now, term.due()).toDays() < EXPIRY_WARNING_DAYS && isOverdue(term.issued(), term.due(), now)) {
                findings.add(new Finding(FindingCode.CERTIFICATE_EXPIRY, "list of " + issuer, hasExpired ? Health.DEGRADED : Health.GOOD,
                        "the revocation list of " + issuer + (hasExpired ? " expired at " : " expires at ") + term.due()
                                + "; an expired list stays in force, but may lack later revocations",
                        "copy the CA's current list over the --crl file; the server rereads it without a restart"));
            }
        });
        return findings;
    }

    private static boolean isOverdue(Instant start, Instant end, Instant now) {
        return 100 * Duration.between(now, end).toSeconds() < OVERDUE_PERCENT * Duration.between(start, end).toSeconds();
    }
}
