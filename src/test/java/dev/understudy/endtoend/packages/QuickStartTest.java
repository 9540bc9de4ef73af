package dev.understudy.endtoend.packages;

import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a new user types first does what the pages say, with the programs of this checkout. {@link ManualIT} does so with all pages, and the packages. */
class QuickStartTest {
    @TempDir
    Path shared;

    private void follow(Path page, String anchor) throws Exception {
        try (Readers readers = new Readers(shared, Map.of("CHECKOUT", "yes"))) {
            readers.follow(Page.commands(page, anchor));
        }
    }

    @Test
    void theProgramsRunFromTheCheckout() throws Exception {
        follow(Path.of("README.md"), "the-programs");
    }

    @Test
    void aPairIsMadeFromNothing() throws Exception {
        follow(Path.of("docs/install.md"), "a-pair-from-nothing");
    }
}
