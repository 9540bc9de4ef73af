package dev.understudy.cli.site;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.PropertyNamingStrategies;
import com.fasterxml.jackson.databind.exc.MismatchedInputException;
import com.fasterxml.jackson.databind.exc.UnrecognizedPropertyException;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import com.fasterxml.jackson.dataformat.yaml.YAMLParser;
import dev.understudy.cli.FatalException;
import dev.understudy.cli.SpellingSuggestion;
import dev.understudy.store.disk.IoErrors;
import java.io.IOException;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.yaml.snakeyaml.error.MarkedYAMLException;

/** Reads a site file, and remembers the line of each key and list element for error messages. A place in the file is a JSON pointer: {@code /servers/1}. */
final class SiteFile {
    private static final long SIZE_LIMIT_BYTES = 1 << 20;
    private static final YAMLMapper YAML = YAMLMapper.builder().propertyNamingStrategy(PropertyNamingStrategies.KEBAB_CASE)
            .enable(DeserializationFeature.READ_ENUMS_USING_TO_STRING, DeserializationFeature.FAIL_ON_NUMBERS_FOR_ENUMS)
            .disable(DeserializationFeature.ACCEPT_FLOAT_AS_INT).build();

    private final Path file;
    private final Map<String, Integer> lines = new HashMap<>();
    private final Site site;

    /** @throws FatalException with the line and the key, if the file is not a valid site */
    SiteFile(Path file) {
        this.file = file;
        try {
            if (Files.size(file) > SIZE_LIMIT_BYTES) {
                throw new FatalException(file + " is too large for a site file");
            }
            String text = Files.readString(file).replaceFirst("^\ufeff", "");
            scan(text);
            site = YAML.readValue(text, Site.class);
        } catch (JsonMappingException e) {
            throw error(e.getPath().stream().map(step -> "/" + (step.getFieldName() != null ? step.getFieldName() : step.getIndex()))
                    .collect(Collectors.joining()), describe(e));
        } catch (JsonProcessingException e) {
            throw e.getCause() instanceof MarkedYAMLException yaml ? error(yaml.getProblemMark().getLine() + 1, "invalid YAML: " + yaml.getProblem()
                    + (yaml.getContextMark() == null ? "" : ", " + yaml.getContext() + " from line " + (yaml.getContextMark().getLine() + 1)))
                    : new FatalException(file + ": invalid YAML: " + e.getOriginalMessage());
        } catch (CharacterCodingException e) {
            throw new FatalException(file + " is not UTF-8 text; save it as UTF-8");
        } catch (IOException e) {
            throw new FatalException(file + ": " + IoErrors.reason(e));
        }
        new SiteRules(this).check();
    }

    Site site() {
        return site;
    }

    /** Records the lines, and refuses what binding would accept in silence. */
    private void scan(String text) throws IOException {
        try (YAMLParser parser = YAML.getFactory().createParser(text)) {
            if (parser.nextToken() != JsonToken.START_OBJECT) {
                throw new FatalException(file + " has no keys; a site file begins with a line such as 'failover: witness'");
            }
            for (JsonToken token = parser.nextToken(); !parser.getParsingContext().inRoot(); token = parser.nextToken()) {
                String place = parser.getParsingContext().pathAsPointer().toString();
                int line = parser.currentTokenLocation().getLineNr();
                Integer earlier = token.isStructEnd() ? null : lines.putIfAbsent(place, line);
                if (token == JsonToken.FIELD_NAME && earlier != null) {
                    throw error(line, key(place) + ": is already given in line " + earlier);
                } else if (parser.isCurrentAlias()) {
                    throw error(place, "aliases are not supported; repeat the value");
                } else if (token == JsonToken.VALUE_NULL || token == JsonToken.VALUE_STRING && parser.getText().isBlank()) {
                    throw error(place, "has no value");
                }
            }
            if (parser.nextToken() != null) {
                throw error(parser.currentTokenLocation().getLineNr(), "a site file has only one YAML document");
            }
        }
    }

    private static String describe(JsonMappingException e) {
        if (e instanceof UnrecognizedPropertyException unknown) {
            Collection<String> known = unknown.getKnownPropertyIds().stream().map(String::valueOf).sorted().toList();
            return "unknown key; the keys here are " + String.join(", ", known) + SpellingSuggestion.hint(unknown.getPropertyName(), known.stream());
        } else if (e.getCause() instanceof IllegalArgumentException refusal) {
            return refusal.getMessage();
        }
        Class<?> type = e instanceof MismatchedInputException mismatch ? mismatch.getTargetType() : null;
        return type == null ? e.getOriginalMessage()
                : type.isEnum() ? "must be one of " + Stream.of(type.getEnumConstants()).map(String::valueOf).collect(Collectors.joining(", "))
                : Collection.class.isAssignableFrom(type) ? "must be a list, such as [a, b]"
                : type == Integer.class ? "must be a whole number" : type == String.class ? "must be a single value" : "must be a mapping of keys";
    }

    boolean has(String place) {
        return lines.containsKey(place);
    }

    /** An error about a place. If the file lacks the place, the error has the line of the nearest key above it, or none. */
    FatalException error(String place, String problem) {
        String given = place;
        while (!given.isEmpty() && !has(given)) {
            given = given.substring(0, given.lastIndexOf('/'));
        }
        String text = key(place) + ": " + problem;
        return given.isEmpty() ? new FatalException(file + ": " + text) : error(lines.get(given), text);
    }

    private FatalException error(int line, String text) {
        return new FatalException(file + ", line " + line + ": " + text);
    }

    private static String key(String place) {
        return place.replaceAll("/\\d+(?=/|$)", "").replaceFirst("^/", "").replace('/', '.');
    }

    /** The place that names a host. */
    String placeOf(String host) {
        return host.equals(site.witness()) ? "/witness" : site.servers().contains(host) ? "/servers/" + site.servers().indexOf(host)
                : site.relays().contains(host) ? "/relays/" + site.relays().indexOf(host) : "/follow/" + site.follow().indexOf(host);
    }
}
