package dev.understudy.support;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Making and reading database files with the peer's own tool. */
public final class DatabaseFile {
    public static final Path NORTHBOUND = Path.of(ServerKind.installed("/usr/share/ovn/ovn-nb.ovsschema"));
    public static final Path SOUTHBOUND = Path.of(ServerKind.installed("/usr/share/ovn/ovn-sb.ovsschema"));
    public static final Path SWITCH = Path.of(ServerKind.installed("/usr/share/openvswitch/vswitch.ovsschema"));

    /** What each tool has created from each schema. A copy saves the start of a JVM. */
    private static final Map<Creation, byte[]> CREATED = new ConcurrentHashMap<>();

    private record Creation(Path tool, String schema) {}

    private DatabaseFile() {
    }

    /** Creates {@code directory/name.db} with the schema of a file, using the tool that belongs to the server. */
    public static Path create(ServerKind kind, Path directory, String name, Path schema) {
        return create(Path.of(kind.tool()), directory.resolve(name + ".db"), schema);
    }

    /** Creates a file as this {@code ovsdb-tool} does, synced to disk. */
    public static Path create(Path tool, Path file, Path schema) {
        try {
            Creation creation = new Creation(tool, Files.readString(schema));
            byte[] created = CREATED.get(creation);
            if (created == null) {
                Program.of(tool.toString(), "create", file.toAbsolutePath().toString(), schema.toAbsolutePath().toString()).output();
                CREATED.put(creation, Files.readAllBytes(file));
                return file;
            }
            Files.createFile(file, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-r-----")));
            return Files.write(file, created, StandardOpenOption.SYNC);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The same with the schema as JSON text. */
    public static Path create(ServerKind kind, Path directory, String name, String schema) {
        try {
            Path text = directory.resolve(name + ".ovsschema");
            Files.writeString(text, schema);
            return create(kind, directory, name, text);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** A record of a standalone file, from one line of ASCII in which single quotes stand for double ones. */
    public static String record(String json) {
        String line = json.replace('\'', '"') + "\n";
        try {
            byte[] digest = MessageDigest.getInstance("SHA-1").digest(line.getBytes(StandardCharsets.UTF_8));
            return "OVSDB JSON " + line.length() + " " + HexFormat.of().formatHex(digest) + "\n" + line;
        } catch (NoSuchAlgorithmException e) {
            throw new AssertionError(e);
        }
    }
}
