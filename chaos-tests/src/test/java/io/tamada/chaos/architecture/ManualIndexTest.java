package io.tamada.chaos.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// A reader finds every page from the index, and the right page by searching for a standard term.
class ManualIndexTest {

    private static final Path MANUAL = SourceTree.ROOT.resolve("docs");
    private static final Path INDEX = MANUAL.resolve("README.md");

    @Test
    void theIndexListsEveryPage() throws IOException {
        String index = Files.readString(INDEX);
        assertThat(
                        SourceTree.files(
                                "docs/(getting-started|concepts|how-to|reference|internals)/[^/]*\\.md"))
                .allSatisfy(page -> assertThat(index).contains("](" + MANUAL.relativize(page)));
    }

    @ParameterizedTest
    @CsvSource({
        "split brain, concepts/fencing.md",
        "failover, concepts/failover.md",
        "RPO, concepts/replication.md",
        "RTO, concepts/replication.md",
        "rollback, getting-started/migrate-from-patroni.md",
        "rollback, how-to/upgrade.md",
        "firewall, how-to/install.md",
        "CA certificate, how-to/passwords-and-certificates.md",
        "timeout, concepts/failover.md",
        "override, how-to/configure.md",
        "PITR, how-to/backups.md",
    })
    void aTermLeadsFromTheIndexToAHeadingOfItsPage(String term, String page) throws IOException {
        assertThat(Files.readAllLines(INDEX))
                .filteredOn(line -> line.startsWith("|") && line.contains("](" + page + ")"))
                .singleElement()
                .asString()
                .containsIgnoringCase(term);
        assertThat(Files.readAllLines(MANUAL.resolve(page)))
                .filteredOn(line -> line.startsWith("#"))
                .anySatisfy(heading -> assertThat(heading).containsIgnoringCase(term));
    }
}
