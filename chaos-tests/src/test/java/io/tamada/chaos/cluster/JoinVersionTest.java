package io.tamada.chaos.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.chaos.Thorough;
import java.io.IOException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Joins a cluster from a machine that has two major versions of PostgreSQL.
@Tag("slow")
@Thorough
class JoinVersionTest {

    @Test
    void aJoiningNodeUsesTheVersionOfItsCluster() throws IOException {
        try (var nodes = new SetupNodes(TestBinaries.ofVersion(17))) {
            String join = nodes.first("").lastLine();
            nodes.run(
                    "PATH=%s:$PATH; %s%s"
                            .formatted(
                                    TestBinaries.ofVersion(18),
                                    join,
                                    nodes.own(2).replaceFirst(" --bin-dir \\S+", "")));
            assertThat(nodes.data(2).resolve("PG_VERSION")).hasContent("17");
        }
    }
}
