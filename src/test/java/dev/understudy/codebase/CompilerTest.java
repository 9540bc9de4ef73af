package dev.understudy.codebase;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.understudy.support.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The compiler and Error Prone have nothing to say about any source, be it of a test. Builds do without Error Prone, which takes longer than they do. */
class CompilerTest {
    private static final Duration LIMIT = Duration.ofMinutes(15);

    /** All that the compiler warns of but what is no mistake here; "try", for one, misses servers in tests that only have to be there. */
    private static final String LINT = "-Xlint:all,-processing,-serial,-this-escape,-requires-automatic,-exports,-classfile,-try";

    /** The checks of Error Prone that do not suit this project. */
    private static final List<String> SWITCHED_OFF = List.of(
            "AddressSelection", // Names are those of the loopback.
            "AnnotateFormatMethod", // The product needs nothing of Error Prone's.
            "ArrayRecordComponent", // Records hand over bytes and columns; nobody compares such records.
            "AvoidCommonTypeNames", // A record of a log is called so.
            "BoxingComparator", // Where lists are short, what is short to read wins.
            "ByteBufferBackingArray", // Who asks for the array knows the buffer.
            "DefaultCharset", // It is UTF-8 since Java 18.
            "EnumOrdinal", // Numbers of constants are indexes of arrays and bits of masks.
            "ExposedPrivateType", // Tests take parameters of types of their own.
            "FutureReturnValueIgnored", // What runs elsewhere reports its failures itself.
            "ImmutableEnumChecker", // Nobody writes into the bytes that a constant holds.
            "InlineFormatString", // A name says what a long text is.
            "JdkObsolete", // A SortedSet is asked for where no more is needed.
            "LongDoubleConversion", // Figures for people and for Prometheus.
            "MissingSummary", // A constructor may be described by its parameters alone.
            "NonApiType", // Where order matters, the type says so.
            "OperatorPrecedence", // That && comes before || is known.
            "RedundantControlFlow", // In an empty loop it says that the work is done in the condition.
            "RefactorSwitch", // A branch may return from its middle.
            "ReferenceEquality", // Versions of a database share what did not change, which is seen by comparing references.
            "StringConcatToTextBlock", // A text without line breaks is no block.
            "StringSplitter", // That empty strings at the end are dropped is what is wanted.
            "ThreadPriorityCheck"); // Work beside the service gives way to it.


    @TempDir
    Path directory;

    @Test
    void nothingIsWarnedOf() throws IOException {
        List<Path> sources = Repository.files(".java").stream()
                .filter(file -> file.startsWith("appliance/java") || file.startsWith("src/test/java")).map(Repository.ROOT::resolve).toList();
        assertEquals("", warnings(sources));
    }

    @Test
    void bothAreHeard() throws IOException {
        Path file = Files.writeString(directory.resolve("Mistaken.java"), """
                class Mistaken {
                    int number = 1 / 0;
                    boolean same = "a".equals(1);
                }
                """);
        String warnings = warnings(List.of(file));
        assertTrue(warnings.contains("[divzero]") && warnings.contains("[EqualsIncompatibleType]"), warnings);
    }

    private String warnings(List<Path> sources) throws IOException {
        String classPath = System.getProperty("java.class.path");
        String plugin = "-Xplugin:ErrorProne"
                + SWITCHED_OFF.stream().map(" -Xep:%s:OFF"::formatted).collect(Collectors.joining());
        List<String> arguments = Stream.concat(
                Stream.of("-d", directory.toString(), "-cp", classPath, "-processorpath", classPath, "-XDignore.symbol.file", "-XDsuppressNotes", LINT,
                        "-Xmaxwarns", "1000", "-XDcompilePolicy=simple", "--should-stop=ifError=FLOW", "--should-stop=ifNoError=FLOW", plugin),
                sources.stream().map(Path::toString)).map("\"%s\""::formatted).toList();
        Path file = Files.write(directory.resolve("arguments"), arguments);
        // Error Prone reads what the compiler keeps to itself.
        Program compiler = Program.of(Path.of(System.getProperty("java.home"), "bin/javac").toString());
        for (String part : List.of("api", "code", "comp", "file", "main", "model", "parser", "processing", "tree", "util")) {
            compiler.with("-J--add-opens=jdk.compiler/com.sun.tools.javac." + part + "=ALL-UNNAMED");
        }
        return compiler.with("@" + file).limit(LIMIT).run().err();
    }
}
