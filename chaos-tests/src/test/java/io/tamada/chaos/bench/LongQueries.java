package io.tamada.chaos.bench;

import io.tamada.chaos.cluster.AgentProgram;
import io.tamada.chaos.cluster.Await;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// Checks that a long statement survives with every configuration that this release prints.
final class LongQueries {

    private static final Duration START_TIMEOUT = Duration.ofMinutes(1);

    private LongQueries() {}

    static void run(List<String> setups, Duration length) {
        for (String setup : setups) {
            try (LabCluster cluster = LabSetups.create(setup, AgentProgram.patroniPath())) {
                check(cluster, length);
            } catch (IOException failure) {
                throw new UncheckedIOException(failure);
            }
        }
    }

    private static void check(LabCluster cluster, Duration length) throws IOException {
        cluster.query(
                "CREATE TABLE sale (id uuid CHECK (pg_sleep(%d) IS NOT NULL))"
                        .formatted(length.toSeconds()));
        var applications = LabSetups.startApplications(cluster);
        long deadline = System.nanoTime() + length.plus(START_TIMEOUT).toNanos();
        List<String> ended = new ArrayList<>();
        System.out.printf("| driver | a statement of %d s |%n|---|---|%n", length.toSeconds());
        applications.forEach((client, application) -> {
            while (application.rows().findAny().isEmpty()
                    && application.failures().isEmpty()
                    && System.nanoTime() - deadline < 0) {
                Await.pause(Duration.ofSeconds(1));
            }
            boolean hasSurvived =
                    application.rows().findAny().isPresent() && application.failures().isEmpty();
            String failure = application.failures().stream().findFirst().orElse("no commit");
            System.out.printf("| %s | %s |%n", client.name(), hasSurvived ? "committed" : failure);
            if (!hasSurvived && !client.name().endsWith(TamadaLabCluster.OF_LAST_RELEASE)) {
                ended.add(client.name());
            }
        });
        if (!ended.isEmpty()) {
            throw new AssertionError("the statement has not survived with " + ended);
        }
    }
}
