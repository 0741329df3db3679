package io.tamada.chaos.faults;

import io.tamada.chaos.cluster.Await;
import io.tamada.chaos.cluster.ClusterPlan;
import io.tamada.chaos.cluster.EtcdRoute;
import io.tamada.chaos.cluster.LedgerReport;
import io.tamada.chaos.cluster.Rest;
import io.tamada.chaos.cluster.TestCluster;
import io.tamada.chaos.cluster.TestNode;
import io.tamada.chaos.cluster.WriteLedger;
import java.lang.management.ManagementFactory;
import java.lang.management.OperatingSystemMXBean;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/// Runs repeats of rows. The cluster of a row lives from repeat to repeat while they pass, so that
/// each begins with what the one before has left; after a failure its logs are kept and the next
/// repeat begins with a new one.
final class Tier implements AutoCloseable {

    private static final Path KEPT = Path.of("target", "faults").toAbsolutePath();
    private static final Duration RECOVERY_TIMEOUT = Duration.ofMinutes(3);
    private static final Duration LOAD_BEFORE = Duration.ofMillis(700);

    private final FaultHost machine = new FaultHost();
    private int clusters;
    private @Nullable TestCluster cluster;
    private @Nullable ClusterPlan plan;
    private @Nullable TestNode lastFaulted;
    private Row.Preparation preparation = Row.Preparation.NONE;

    FaultHost machine() {
        return machine;
    }

    /// One repeat. A failure is a result, too.
    RepeatResult run(Row row, int repeat) {
        Row.Variant variant = row.variant(repeat);
        long seed = ThreadLocalRandom.current().nextLong() >>> 16;
        RepeatResult result;
        try {
            result = attempt(row, variant, repeat, seed);
        } catch (Exception | AssertionError e) {
            result =
                    result(
                            row,
                            variant,
                            repeat,
                            seed,
                            new Judgement(-1, -1, -1, -1, -1, 0, 0, -1, -1, List.of(e.toString())),
                            "unknown");
        }
        System.out.println(result);
        if (!result.passed()) {
            endAfterFailure(row, variant, repeat);
        }
        return result;
    }

    private RepeatResult attempt(Row row, Row.Variant variant, int repeat, long seed)
            throws Exception {
        TestCluster here = clusterFor(row);
        int nodes = here.nodes().size();
        TestNode primary =
                here.plan().hasFastFailover() ? armFastFailover(here) : awaitSettled(here);

        lastFaulted = primary;
        SplittableRandom random = new SplittableRandom(seed);
        Instant began = Instant.now();
        LedgerReport report;
        FaultScene scene;
        TestNode after;
        NewClients.Seen seenAnew;
        try (WriteLedger ledger = WriteLedger.begin(here, primary).withWaitingWriters();
                NewClients anew = NewClients.begin(here, primary)) {
            Duration ttl = Duration.ofSeconds(here.plan().ttlSeconds());
            try (BusyClients clients =
                    row.clients() == Row.Clients.BUSY
                            ? BusyClients.begin(ledger, primary, ttl, random)
                            : null) {
                ledger.awaitAnyWriteAfter(System.nanoTime(), RECOVERY_TIMEOUT);
                Await.pause(LOAD_BEFORE);
                scene = new FaultScene(here, primary, ledger, machine.network(), clients, random);
                variant.fault().inflict(scene);
                if (clients != null) {
                    clients.release();
                }
                after = here.awaitOnePrimaryAndStreaming(nodes, RECOVERY_TIMEOUT);
                ledger.awaitAnyWriteAfter(System.nanoTime(), RECOVERY_TIMEOUT);
            }
            seenAnew = anew.end();
            report = ledger.end();
        }
        Judgement judgement =
                Judge.judge(
                                new Evidence(
                                        report,
                                        scene.faultNanos(),
                                        scene.thawNanos(),
                                        scene.replicationEndNanos(),
                                        primary.name(),
                                        seenAnew,
                                        report.missingOn(after)),
                                row.expectation())
                        .and(Explanation.errors(row, here.tamada("why"), began));
        return result(
                row, variant, repeat, seed, judgement, after == primary ? "stayed" : "changed");
    }

    /// Waits until all standbys stream and have their synchronous roles, and returns the leader.
    private static TestNode awaitSettled(TestCluster here) {
        int nodes = here.nodes().size();
        TestNode leader = here.awaitOnePrimaryAndStreaming(nodes, TestCluster.BOOTSTRAP);
        switch (here.plan().dcs().getOrDefault("synchronous_mode", "off")) {
            case Rows.SYNCHRONOUS -> here.awaitSynchronousStandbys("sync", 1, RECOVERY_TIMEOUT);
            case Rows.QUORUM ->
                    here.awaitSynchronousStandbys("quorum", nodes - 1, RECOVERY_TIMEOUT);
            default -> {}
        }
        return leader;
    }

    /// A takeover or a slow heartbeat in the previous repeat turns fast failover off for minutes.
    /// A switchover ends that wait, because it applies only to the present leader. The member that
    /// was replaced is the best candidate, but synchronous mode may refuse it.
    ///
    /// @return the leader.
    private TestNode armFastFailover(TestCluster here) {
        return Await.value(
                "fast failover to be armed",
                RECOVERY_TIMEOUT,
                () -> {
                    // Each change of the synchronous standbys disarms fast failover for a moment.
                    TestNode leader = awaitSettled(here);
                    JsonNode state = leader.fastFailover();
                    String reason = state.path("reason").asString("");
                    if (reason.matches(".*(last takeover|last ten minutes).*")) {
                        switchOver(here, leader);
                    }
                    return state.path("armed").asBoolean(false)
                            ? new Await.Seen.Yes<>(leader)
                            : new Await.Seen.NotYet<TestNode>(reason);
                });
    }

    private void switchOver(TestCluster here, TestNode leader) {
        List<TestNode> others = here.others(leader);
        for (TestNode candidate : others.getLast() == lastFaulted ? others.reversed() : others) {
            String request =
                    "{\"leader\": \"%s\", \"candidate\": \"%s\"}"
                            .formatted(leader.name(), candidate.name());
            if (Rest.command(leader.restPort(), "POST", "/switchover", request).status() == 200) {
                return;
            }
        }
    }

    private RepeatResult result(
            Row row,
            Row.Variant variant,
            int repeat,
            long seed,
            Judgement judgement,
            String leader) {
        return new RepeatResult(
                row.name(), variant.name(), repeat, seed, judgement, leader, load());
    }

    /// What a ttl of 5 s has to do with on a machine that has no processor for anybody.
    private static String load() {
        OperatingSystemMXBean system = ManagementFactory.getOperatingSystemMXBean();
        return "load %.0f on %d processors"
                .formatted(system.getSystemLoadAverage(), system.getAvailableProcessors());
    }

    private TestCluster clusterFor(Row row) {
        ClusterPlan wanted = row.plan().apply(ClusterPlan.threeNodes());
        if (row.clients() == Row.Clients.BUSY) {
            wanted = withSmallSegments(wanted);
        }
        if (cluster != null && wanted.equals(plan) && row.preparation() == preparation) {
            return cluster;
        }
        endCluster();
        EtcdRoute route = machine.network().map(EtcdRoute.class::cast).orElse(EtcdRoute.DIRECT);
        TestCluster started = TestCluster.planned(wanted, "faults" + ++clusters, route);
        cluster = started;
        plan = wanted;
        preparation = row.preparation();
        preparation.on(started);
        return started.start();
    }

    /// Every promotion copies a WAL segment, and `pg_rewind` copies all of them. With segments of
    /// the usual size, each of many repeats would take longer than the one before.
    private static ClusterPlan withSmallSegments(ClusterPlan plan) {
        return plan.withInitdbOption("{wal-segsize: '1'}").withParameter("wal_keep_size", "8MB");
    }

    private void endAfterFailure(Row row, Row.Variant variant, int repeat) {
        if (cluster != null) {
            String place = "%s-%s-%d".formatted(row.name(), variant.name(), repeat);
            System.out.println(cluster.keepLogs(KEPT.resolve(place)));
        }
        machine.network().ifPresent(NetworkFaults::heal);
        endCluster();
    }

    private void endCluster() {
        if (cluster != null) {
            cluster.close();
        }
        cluster = null;
        plan = null;
    }

    @Override
    public void close() {
        endCluster();
        machine.close();
    }

    /// The rows whose name has a match of `-Dtamada.faults.row=REGEX`; all without it.
    static List<Row> chosen() {
        String pattern = System.getProperty("tamada.faults.row", "");
        List<Row> found = new ArrayList<>();
        for (Row row : Rows.all()) {
            if (java.util.regex.Pattern.compile(pattern).matcher(row.name()).find()) {
                found.add(row);
            }
        }
        if (found.isEmpty()) {
            throw new IllegalArgumentException(
                    "tamada.faults.row: found %s, expected a match of one of %s"
                            .formatted(pattern, Rows.all().stream().map(Row::name).toList()));
        }
        return found;
    }

    /// `-Dtamada.faults.repeats=N`, or what the row's family has.
    static int repeats(Row row) {
        return Integer.getInteger("tamada.faults.repeats", row.family().repeats());
    }
}
