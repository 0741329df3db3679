package io.tamada.cli.haproxy;

import io.tamada.command.cluster.ClusterSource;
import io.tamada.command.cluster.ReportedCluster;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;

/// Reads `GET /cluster` from several members concurrently.
final class ClusterPoller {

    private static final Duration TIMEOUT = Duration.ofSeconds(3);

    /// A member that cannot reach etcd answers with the last state that it has read. The most
    /// recent answer is the one with the highest timeline, preferably from the leader itself.
    static final Comparator<PolledCluster> OLDEST_FIRST =
            Comparator.comparingLong(PolledCluster::timeline)
                    .thenComparing(PolledCluster::isFromLeader);

    record PolledCluster(URI source, ReportedCluster cluster) {

        boolean isFromLeader() {
            return leader().filter(leader -> apiRoot(URI.create(leader.apiUrl())).equals(source))
                    .isPresent();
        }

        /// The highest timeline of any member.
        private long timeline() {
            return cluster.members().stream()
                    .mapToLong(member -> member.timeline().orElse(0))
                    .max()
                    .orElse(0);
        }

        private Optional<ReportedCluster.ReportedMember> leader() {
            return cluster.members().stream()
                    .filter(ReportedCluster.ReportedMember::leads)
                    .findFirst();
        }
    }

    record PollResult(List<PolledCluster> answers, List<String> errors) {}

    private final @Nullable Path caFile;
    private ClusterSource source;

    /// @throws IOException if the CA certificate cannot be read.
    ClusterPoller(@Nullable Path caFile) throws IOException {
        this.caFile = caFile;
        this.source = ClusterSource.trusting(caFile, TIMEOUT);
    }

    /// The URL of a REST API without its path.
    static URI apiRoot(URI url) {
        return url.resolve("/");
    }

    PollResult poll(Collection<URI> members) throws InterruptedException {
        List<Callable<PolledCluster>> requests = new ArrayList<>();
        ClusterSource client = source;
        members.forEach(
                member -> requests.add(() -> new PolledCluster(member, client.read(member))));
        List<PolledCluster> answers = new ArrayList<>();
        List<String> errors = new ArrayList<>();
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            for (Future<PolledCluster> request : threads.invokeAll(requests)) {
                if (request.state() == Future.State.SUCCESS) {
                    answers.add(request.resultNow());
                } else {
                    errors.add(String.valueOf(request.exceptionNow().getMessage()));
                }
            }
        }
        if (answers.isEmpty() && !errors.isEmpty() && caFile != null) {
            // The operator may have replaced the CA certificate.
            try {
                source = ClusterSource.trusting(caFile, TIMEOUT);
            } catch (IOException unreadable) {
                errors.add(String.valueOf(unreadable.getMessage()));
            }
        }
        return new PollResult(answers, errors);
    }
}
