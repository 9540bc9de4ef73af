import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.jar.JarFile;
import java.util.regex.Pattern;
import java.util.zip.CRC32;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import java.util.zip.ZipOutputStream;

/**
 * Rewrites jars without compression and without what no program loads. The package compresses all jars together, which makes it smaller, and the JVM need not
 * inflate what it loads.
 */
public final class Repack {
    private static final String MAIN_JAR = "understudy.jar";
    /**
     * Native libraries, which are shipped unpacked, and Ratis' copies of gRPC and Netty. Ratis needs those only for its own transports, data streams and
     * log storage, none of which we use.
     */
    private static final Pattern UNUSED = Pattern.compile("META-INF/native/.*|.*/libzstd-jni.*|org/apache/ratis/thirdparty/io/.*");
    /** What announces those copies to the JVM and to vulnerability scanners. */
    private static final Pattern SHADED_METADATA = Pattern.compile("META-INF/(services/.*|(maven|native-image)/io\\.netty/.*|io\\.netty\\..*)");

    private Repack() {
    }

    /** Repacks the main jar and its class path from the first directory into the second. The first may also hold libraries of earlier builds. */
    public static void main(String[] arguments) throws IOException {
        try (JarFile main = new JarFile(Path.of(arguments[0], MAIN_JAR).toFile())) {
            for (String jar : (MAIN_JAR + " " + main.getManifest().getMainAttributes().getValue("Class-Path")).split(" ")) {
                // Netty's native libraries are shipped unpacked.
                if (!jar.contains("-linux-")) {
                    repack(Path.of(arguments[0], jar), Path.of(arguments[1], jar));
                }
            }
        }
    }

    private static void repack(Path source, Path target) throws IOException {
        boolean isShaded = source.getFileName().toString().startsWith("ratis-thirdparty-");
        try (ZipFile jar = new ZipFile(source.toFile()); OutputStream file = Files.newOutputStream(target);
                ZipOutputStream out = new ZipOutputStream(new BufferedOutputStream(file))) {
            out.setMethod(ZipOutputStream.STORED);
            for (ZipEntry entry : Collections.list(jar.entries())) {
                if (!UNUSED.matcher(entry.getName()).matches() && !(isShaded && SHADED_METADATA.matcher(entry.getName()).matches())) {
                    copy(jar, entry, out);
                }
            }
        }
    }

    private static void copy(ZipFile jar, ZipEntry entry, ZipOutputStream out) throws IOException {
        byte[] content;
        try (InputStream in = jar.getInputStream(entry)) {
            content = in.readAllBytes();
        }
        CRC32 checksum = new CRC32();
        checksum.update(content);
        ZipEntry stored = new ZipEntry(entry.getName());
        stored.setTimeLocal(entry.getTimeLocal());
        stored.setSize(content.length);
        stored.setCrc(checksum.getValue());
        out.putNextEntry(stored);
        out.write(content);
    }
}
