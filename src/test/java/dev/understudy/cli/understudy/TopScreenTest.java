package dev.understudy.cli.understudy;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.understudy.fuzz.Inputs;
import java.time.LocalTime;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** The tables on the screen of top. */
class TopScreenTest {
    private static TopSample sample(int seconds, String members) {
        return TopSample.read(Inputs.json("{'server':'s','databases':[{'database':'D','role':'active','state':''" + members + "}]}"),
                TimeUnit.SECONDS.toNanos(seconds));
    }

    private static List<String> tables(TopSample before, TopSample now) {
        return TopScreen.lines(before, now, LocalTime.NOON).stream().filter(line -> line.startsWith("t_")).map(line -> line.replaceAll(" +", " ")).toList();
    }

    @Test
    void busyTablesComeBeforeLargeOnes() {
        String idle = ",'tables':[{'table':'t_empty'},{'table':'t_large','rows':5000,'writes':9,'inserted':5000},";
        assertEquals(List.of("t_busy 30 10 1 0 1 KiB 2", "t_large 5,000 0 0 0 0 B 0"), tables(
                sample(0, idle + "{'table':'t_busy','rows':10,'writes':1,'inserted':10}]"),
                sample(2, idle + "{'table':'t_busy','rows':30,'writes':5,'inserted':30,'updated':2,'added_bytes':2000,'removed_bytes':48}]")));
    }

    @Test
    void aSampleWithoutTablesShowsNone() {
        assertEquals(List.of(), tables(sample(0, ""), sample(1, "")));
    }
}
