package io.tamada.demo;

import io.tamada.command.cluster.ClusterSource;
import io.tamada.command.cluster.ReportedCluster;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/// Polls `GET /cluster` on one node after another and keeps the latest response. It has its own
/// thread, so that an unresponsive node delays neither key presses nor redraws.
final class ClusterPoll implements AutoCloseable {

    private static final Duration PERIOD = Duration.ofMillis(300);
    private static final Duration TIMEOUT = Duration.ofMillis(1_500);

    private final List<URI> nodes;
    private final ClusterSource source;
    private final AtomicReference<@Nullable ReportedCluster> last = new AtomicReference<>();
    private final Thread thread;
    private volatile boolean closed;

    private ClusterPoll(List<URI> nodes, ClusterSource source) {
        this.nodes = nodes;
        this.source = source;
        this.thread = Thread.ofPlatform().name("cluster-poll").daemon(true).unstarted(this::run);
    }

    static ClusterPoll start(List<Integer> restPorts) throws DemoFailure {
        List<URI> nodes =
                restPorts.stream().map(port -> URI.create("http://127.0.0.1:" + port)).toList();
        try {
            var poll = new ClusterPoll(nodes, ClusterSource.trusting(null, TIMEOUT));
            poll.thread.start();
            return poll;
        } catch (IOException impossible) {
            throw new DemoFailure("cannot query the nodes: " + impossible.getMessage(), impossible);
        }
    }

    /// Returns the latest response, or null before the first one and while no node responds.
    @Nullable ReportedCluster last() {
        return last.get();
    }

    private void run() {
        while (!closed) {
            last.set(query());
            try {
                Thread.sleep(PERIOD);
            } catch (InterruptedException _) {
                return;
            }
        }
    }

    /// Prefers a response that names a leader, because an isolated node may still respond.
    private @Nullable ReportedCluster query() {
        ReportedCluster leaderless = null;
        for (URI node : nodes) {
            try {
                ReportedCluster answer = source.read(node);
                if (answer.members().stream().anyMatch(ReportedCluster.ReportedMember::leads)) {
                    return answer;
                }
                leaderless = answer;
            } catch (IOException _) {
                // The next node may respond. If none does, the table shows that.
            }
        }
        return leaderless;
    }

    @Override
    public void close() {
        closed = true;
        thread.interrupt();
    }
}
