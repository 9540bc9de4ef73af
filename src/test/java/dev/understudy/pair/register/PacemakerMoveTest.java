package dev.understudy.pair.register;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import org.junit.jupiter.api.Test;

class PacemakerMoveTest {
    @Test
    void theCommandsNameTheCloneOfTheResource() throws IOException {
        XmlElement cib = XmlElement.parse(
                "<resources><clone id='other'><primitive id='sb'/></clone><clone id='north'><primitive id='nb'/></clone></resources>");
        assertEquals("crm_resource --resource north --move --promoted --node n2; crm_resource --wait; crm_resource --resource north --clear",
                PacemakerMove.command("nb", "n2", cib));
        assertTrue(PacemakerMove.command("nb", null, null).startsWith("crm_resource --resource nb-clone --move --promoted; "));
    }
}
