package dev.understudy.cli.agent;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.understudy.pair.register.PacemakerValues.Fencing;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** How the agent reads the output of Pacemaker's and corosync's tools. */
class PacemakerToolsTest {
    private static Pacemaker pacemaker(String members, Map<String, String> outputByWord) {
        Parameters parameters = new Parameters(Map.of("OCF_RESKEY_members", members, "OCF_RESKEY_group_port", "6651"));
        return new Pacemaker(parameters, "nb", command -> command.stream().filter(outputByWord::containsKey).flatMap(word -> outputByWord.get(word).lines())
                .toList());
    }

    /** An empty value stands for a tool that fails. */
    @ParameterizedTest
    @CsvSource({
        "unset, unset, ON",
        "unset, true, ON",
        "unset, Yes, ON",
        "unset, On, ON",
        "unset, y, ON",
        "unset, ja, UNKNOWN",
        "unset, N, OFF",
        "unset, false, OFF",
        "true, false, ON",
        "false, true, OFF",
        "'', '', UNKNOWN",
        "unset, '', UNKNOWN",
    })
    void onlyFencingRulesOutAnIsolatedServer(String newName, String oldName, Fencing expected) {
        Map<String, String> outputs = Map.of("--name=fencing-enabled", newName, "--name=stonith-enabled", oldName, "--partition", "n1 ");
        assertEquals(expected, pacemaker("n1=a n2=b", outputs).fencing());
        assertEquals(expected != Fencing.ON, pacemaker("n1=a n2=b", outputs).mayHaveIsolatedServer());
        assertFalse(pacemaker("n1=a", outputs).mayHaveIsolatedServer());
    }

    @Test
    void theGroupComesFromCorosyncUnlessMembersAreGiven() {
        Map<String, String> outputs = Map.of("corosync-cmapctl", """
                nodelist.node.0.name (str) = n1
                nodelist.node.0.nodeid (u32) = 1
                nodelist.node.0.ring0_addr (str) = 192.0.2.1
                nodelist.node.1.name (str) = n2
                nodelist.node.1.ring0_addr (str) = 2001:db8::2
                nodelist.node.1.ring1_addr (str) = 192.0.2.2
                """);
        assertEquals("n1=192.0.2.1:6651,n2=[2001:db8::2]:6651", pacemaker("", outputs).group());
        assertEquals("b=[::1]:6651,a=host:6651", pacemaker("b=[::1] a=host", outputs).group());
    }
}
