package dev.understudy.net.group;

import dev.understudy.store.disk.FilePaths;
import dev.understudy.store.disk.IoErrors;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The secret of a group or a cluster, as its files have it now. A member proves the secret in FILE. During a rotation it also accepts those in
 * FILE.accept-new and FILE.accept-old. Thread-safe; only {@link #reload} blocks.
 */
public final class SecretFiles implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger("group");

    /** A shorter secret can be guessed from one proof. */
    private static final int LENGTH_MIN_BYTES = 16;
    private static final int FILE_LIMIT_BYTES = 4096;
    private static final int RELOAD_PERIOD_MS = 1_000;
    private static final int FINGERPRINT_CHARACTERS = 8;
    private static final String BYTE_ORDER_MARK = "\ufeff";
    private static final List<Charset> MARKED = List.of(StandardCharsets.UTF_8, StandardCharsets.UTF_16LE, StandardCharsets.UTF_16BE);

    private final Path file;

    /** In the order in which a rotation moves a secret through them, so that a reload in the middle of a step misses none. */
    private final List<Path> files;
    private final Map<Path, byte[]> contents = new HashMap<>();
    private final Map<Path, Object> stamps = new HashMap<>();
    private final ScheduledExecutorService reloader = Executors.newSingleThreadScheduledExecutor(Thread.ofPlatform().daemon().name("secret").factory());
    private volatile State state;

    /**
     * @param secrets the one to prove, followed by the others to accept
     * @param fingerprint identifies the secrets in all files
     * @param extras the files of a rotation that exist
     * @param fault why a file cannot be used, or null. Its earlier contents stay in use
     */
    public record State(List<byte[]> secrets, String fingerprint, List<Path> extras, String fault) {}

    public SecretFiles(Path path) throws GroupException {
        this.file = path.toAbsolutePath();
        this.files = List.of(Path.of(file + ".accept-new"), file, Path.of(file + ".accept-old"));
        read(file);
        reload();
        reloader.scheduleWithFixedDelay(this::reload, RELOAD_PERIOD_MS, RELOAD_PERIOD_MS, TimeUnit.MILLISECONDS);
    }

    public State state() {
        return state;
    }

    public List<byte[]> secrets() {
        return state.secrets;
    }

    /** Reads the files that have changed. */
    public synchronized void reload() {
        String fault = null;
        Map<Path, Object> before = Map.copyOf(stamps);
        for (Path path : files) {
            try {
                if (!contents.containsKey(path) && !path.toFile().exists()) {
                    continue;
                } else if (!path.equals(file) && Files.notExists(path)) {
                    contents.remove(path);
                    stamps.remove(path);
                } else if (Files.isRegularFile(path) || Files.notExists(path)) {
                    // Any other file is a pipe, or is out of reach since the process has changed its user.
                    read(path);
                }
            } catch (GroupException e) {
                fault = e.getMessage();
            }
        }
        if (state != null && stamps.equals(before) && Objects.equals(fault, state.fault)) {
            return;
        }
        List<Path> extras = files.stream().filter(path -> !path.equals(file) && contents.containsKey(path)).toList();
        List<byte[]> texts = Stream.concat(Stream.of(file), extras.stream()).map(contents::get).toList();
        String fingerprint = texts.stream().map(text -> UUID.nameUUIDFromBytes(plain(text)).toString().substring(0, FINGERPRINT_CHARACTERS))
                .collect(Collectors.joining(" and "));
        if (state != null && !fingerprint.equals(state.fingerprint)) {
            LOG.info("reread the secret files; this server uses the secret in {}, and {}", file, extras.isEmpty() ? "accepts no other"
                    : extras.stream().map(Path::toString).collect(Collectors.joining(" and ", "during the rotation also accepts ", "")));
        }
        state = new State(Stream.concat(texts.stream(), texts.stream().flatMap(SecretFiles::encodings)).map(SecretFiles::trim).toList(),
                fingerprint, extras, fault);
    }

    private void read(Path path) throws GroupException {
        try {
            Object stamp = Files.readAttributes(path, "unix:ctime,ino,size");
            if (stamp.equals(stamps.get(path))) {
                return;
            } else if (Files.size(path) > FILE_LIMIT_BYTES) {
                throw new GroupException("secret file " + path + " is longer than " + FILE_LIMIT_BYTES + " bytes; check that it is the right file");
            }
            byte[] text = Files.readAllBytes(path);
            if (trim(text).length < LENGTH_MIN_BYTES) {
                throw new GroupException("secret file " + path + " holds " + trim(text).length + " bytes, but at least " + LENGTH_MIN_BYTES
                        + " are needed; copy it from another member or, if none has a secret yet, generate one with: openssl rand -hex 32");
            }
            if (!Collections.disjoint(Files.getPosixFilePermissions(path), Set.of(PosixFilePermission.OTHERS_READ, PosixFilePermission.OTHERS_WRITE))) {
                LOG.warn("secret file {} is accessible to all users of this host; run: chmod o-rw {}", path, FilePaths.shellWord(path));
            }
            contents.put(path, text);
            stamps.put(path, stamp);
        } catch (IOException e) {
            throw new GroupException("cannot read secret file " + path + ": " + IoErrors.reason(e));
        }
    }

    /** Editors add white space at the end. */
    private static byte[] trim(byte[] text) {
        int length = text.length;
        while (length > 0 && text[length - 1] <= ' ' && text[length - 1] >= 0) {
            length--;
        }
        return Arrays.copyOf(text, length);
    }

    /** The secret in UTF-8 without a byte order mark, if it is text. */
    private static byte[] plain(byte[] text) {
        return trim(MARKED.stream().flatMap(charset -> decode(text, charset)).filter(decoded -> decoded.startsWith(BYTE_ORDER_MARK))
                .map(decoded -> decoded.substring(1).getBytes(StandardCharsets.UTF_8)).findFirst().orElse(text));
    }

    /** The ways in which an editor may have saved a secret. Members prove it as saved, so each of them is accepted. */
    private static Stream<byte[]> encodings(byte[] text) {
        byte[] plain = plain(text);
        return Stream.concat(Stream.of(plain),
                decode(plain, StandardCharsets.UTF_8).flatMap(decoded -> MARKED.stream().map((BYTE_ORDER_MARK + decoded)::getBytes)));
    }

    /** Empty if the bytes are not valid in the character set. */
    private static Stream<String> decode(byte[] text, Charset charset) {
        return Stream.of(new String(text, charset)).filter(decoded -> Arrays.equals(decoded.getBytes(charset), text));
    }

    @Override
    public void close() {
        reloader.shutdown();
    }
}
