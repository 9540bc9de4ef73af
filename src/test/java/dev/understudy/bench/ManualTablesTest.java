package dev.understudy.bench;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ManualTablesTest {
    private static String fill(String template) {
        Table table = new Table();
        Figure tail = Figure.lower("inserts", "p99", "us");
        List.of(900, 1_500, 7_000).forEach(value -> table.record(tail, ServerKind.OURS, value));
        table.record(tail, ServerKind.PEER, 500);
        table.record(Figure.lower("inserts", "p50", "us"), ServerKind.OURS, 2.5);
        return ManualTables.fill("<!-- table: a -->\n| old |\n| old |\n\n<!-- table: b -->\n| other |\n", "a", template,
                reading -> reading.in(table.markdown()));
    }

    @Test
    void replacesOnlyTheNamedTableWithMedians() {
        assertEquals("<!-- table: a -->\n| 500 | 1,500 | 3 | 500; 2.50 |\n\n<!-- table: b -->\n| other |\n",
                fill("| {run;p99;both} | {run;p99;peer}; {run;p50} |\n"));
    }

    @Test
    void refusesAFigureThatIsUnknownAmbiguousOrUnmeasured() {
        for (String template : List.of("{run;p90}", "{run;inserts}", "{run;p50;peer}")) {
            assertThrows(IllegalArgumentException.class, () -> fill(template), template);
        }
    }

    /** Otherwise a renamed figure would show only after hours of measuring. */
    @Test
    void eachPlaceholderNamesOneFigureOfItsRow() throws IOException {
        Path unused = Path.of("unused");
        Map<String, List<Work>> works = Map.of("bench", Works.all(), "bench-fleet", FleetBench.works(new FleetBench.Setting(unused, unused)),
                "bench-failover", FailoverBench.works(new Pairs(unused, List.of(), true), 1, true), "bench-pacemaker", PacemakerBench.works(1));
        // The cluster benchmark names its figures only while it runs.
        List<String> names = ManualTables.names(Files.readString(ManualTables.PAGE)).stream().filter(name -> !name.equals("clusters")).toList();
        assertFalse(names.isEmpty());
        for (String name : names) {
            for (Reading reading : Reading.allIn(ManualTables.template(name))) {
                String[] scriptAndRow = reading.run().split("/");
                Table table = new Table();
                for (Figure figure : Options.parse(List.of("--rows=" + scriptAndRow[1]), works.get(scriptAndRow[0])).works().getFirst().figures()) {
                    table.record(figure, ServerKind.OURS, 1);
                    table.record(figure, ServerKind.PEER, 1);
                }
                assertEquals(reading.columns().equals("both") ? "1 | 1 | 1" : "1", reading.in(table.markdown()));
            }
        }
    }
}
