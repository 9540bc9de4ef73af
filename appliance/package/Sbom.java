import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.File;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Completes the CycloneDX plugin's SBOM with the components that Maven cannot see. Run it on the JDK from which the bundled runtime is linked. */
public final class Sbom {
    /** The group, name and version of a library in META-INF/DEPENDENCIES, and the name and URL of its licence. */
    private static final Pattern LIBRARY = Pattern.compile("([\\w.-]+):([\\w.-]+):(?:jar|bundle):(\\S+)(?:\\s+License: (.+?) +\\((\\S+)\\))?");
    /** Ratis lists SLF4J, but uses our copy. Repack.java drops the others. */
    private static final Set<String> ABSENT_GROUPS = Set.of("org.slf4j", "io.grpc", "io.netty", "io.perfmark");

    private final ObjectNode bom;

    private Sbom(ObjectNode bom) {
        this.bom = bom;
    }

    /** The arguments are the plugin's SBOM, the jar in which Ratis shades its libraries, and the file to write. */
    public static void main(String[] arguments) throws IOException {
        ObjectMapper json = new ObjectMapper();
        Sbom sbom = new Sbom((ObjectNode) json.readTree(new File(arguments[0])));
        sbom.addRuntime();
        sbom.addShadedLibraries(Path.of(arguments[1]));
        json.writerWithDefaultPrettyPrinter().writeValue(new File(arguments[2]), sbom.bom);
    }

    private void addRuntime() {
        String version = Runtime.version().toString();
        ObjectNode runtime = add(bom.at("/metadata/component"), "pkg:generic/openjdk@" + URLEncoder.encode(version, StandardCharsets.UTF_8))
                .put("type", "platform").put("publisher", System.getProperty("java.vendor")).put("name", "openjdk").put("version", version)
                .put("cpe", "cpe:2.3:a:oracle:openjdk:" + System.getProperty("java.version") + ":*:*:*:*:*:*:*");
        runtime.putArray("licenses").addObject().put("expression", "GPL-2.0-only WITH Classpath-exception-2.0");
    }

    private void addShadedLibraries(Path jar) throws IOException {
        JsonNode parent = find("components", "name", "ratis-thirdparty-misc").orElseThrow();
        try (FileSystem contents = FileSystems.newFileSystem(jar)) {
            Matcher library = LIBRARY.matcher(Files.readString(contents.getPath("META-INF/DEPENDENCIES")));
            while (library.find()) {
                String purl = "pkg:maven/%s/%s@%s?type=jar".formatted(library.group(1), library.group(2), library.group(3));
                if (!ABSENT_GROUPS.contains(library.group(1)) && find("components", "purl", purl).isEmpty()) {
                    ObjectNode component = add(parent, purl).put("type", "library")
                            .put("group", library.group(1)).put("name", library.group(2)).put("version", library.group(3));
                    if (library.group(4) != null) {
                        component.putArray("licenses").addObject().putObject("license").put("name", library.group(4)).put("url", library.group(5));
                    }
                }
            }
        }
    }

    /** Adds a component on which the parent depends. */
    private ObjectNode add(JsonNode parent, String purl) {
        find("dependencies", "ref", parent.get("bom-ref").asText()).orElseThrow().withArrayProperty("dependsOn").add(purl);
        return bom.withArrayProperty("components").addObject().put("bom-ref", purl).put("purl", purl);
    }

    private Optional<JsonNode> find(String array, String member, String value) {
        return bom.get(array).valueStream().filter(element -> element.path(member).asText().equals(value)).findFirst();
    }
}
