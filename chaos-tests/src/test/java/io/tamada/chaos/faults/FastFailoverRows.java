package io.tamada.chaos.faults;

import io.tamada.chaos.cluster.ClusterPlan;
import io.tamada.chaos.cluster.StandbySessions;
import io.tamada.chaos.faults.NetworkFaults.Direction;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/// Defines the fault scenarios with fast failover. Their `ttl` is 30 seconds, so only a takeover
/// can meet the limit on the outage.
final class FastFailoverRows {

    private static final Expectation TAKEN_OVER =
            Expectation.of(Expectation.Leader.CHANGES)
                    .losingNothing()
                    .withOutageUpTo(Duration.ofSeconds(5));

    static final String SUFFIX = "+fast";

    private FastFailoverRows() {}

    /// Repeats ordinary scenarios with fast failover, which requires synchronous replication. Those
    /// that need commits without a standby are left out, and so are `node-kill` and `node-freeze`,
    /// which have synchronous counterparts.
    static List<Row> repeating(List<Row> ordinary) {
        return ordinary.stream()
                .filter(row ->
                        row.expectation().loss() != Expectation.Loss.HELD_BACK
                                && !row.name().startsWith("node-"))
                .map(row ->
                        new Row(
                                row.name() + SUFFIX,
                                row.family(),
                                row.meaning(),
                                plan -> withFastFailover(row.plan().apply(plan)),
                                row.preparation(),
                                row.variants(),
                                row.expectation().losingNothing(),
                                row.clients(),
                                row.requires()))
                .toList();
    }

    private static ClusterPlan withFastFailover(ClusterPlan plan) {
        return plan.withFastFailover(plan.dcs().getOrDefault("synchronous_mode", Rows.SYNCHRONOUS));
    }

    static List<Row> all() {
        return Stream.of(of("sync", Rows.SYNCHRONOUS), of("quorum", Rows.QUORUM))
                .flatMap(List::stream)
                .toList();
    }

    private static List<Row> of(String name, String mode) {
        String suffix =
                ", with fast failover and `synchronous_mode: %s`.".formatted(mode.replace("'", ""));
        return Stream.of(
                        Row.fencing(
                                        "fast-" + name + "-freeze",
                                        "All processes of the primary's node are frozen for 3 s, and then thawed"
                                                + suffix,
                                        TAKEN_OVER,
                                        new Row.Variant("plain", AgentFaults.frozen(0.1)))
                                .needing(Row.Need.FREEZER),
                        Row.fencing(
                                        "fast-" + name + "-partition",
                                        "The primary keeps running and serving clients, but loses etcd and some or all packets of its standbys"
                                                + suffix,
                                        TAKEN_OVER.withDelayedConfirmations(),
                                        partition(
                                                "outbound",
                                                Direction.TO_ETCD,
                                                "--destination-port",
                                                StandbySessions.values()),
                                        partition(
                                                "inbound",
                                                Direction.FROM_ETCD,
                                                "--source-port",
                                                StandbySessions.values()),
                                        partition(
                                                "heartbeats-only",
                                                Direction.BOTH,
                                                "--source-port",
                                                StandbySessions.HEARTBEATS))
                                .needing(Row.Need.NETWORK_FAULTS))
                .map(row -> row.on(plan -> plan.withTimes(30, 1, 3).withFastFailover(mode)))
                .toList();
    }

    /// The standbys become reachable again right after the takeover, while the former primary still
    /// knows nothing of it.
    private static Row.Variant partition(
            String name, Direction etcd, String portOption, StandbySessions... cut) {
        return new Row.Variant(
                name,
                scene -> {
                    List<Long> ports =
                            Stream.of(cut)
                                    .flatMap(it ->
                                            it.select("client_port", scene.primary()).stream())
                                    .toList();
                    try (var standbys = new IptablesFaults()) {
                        scene.network().cut(scene.primary().name(), etcd);
                        scene.begins();
                        ports.forEach(port ->
                                standbys.drop(
                                        "--source", "127.0.0.1", portOption, port.intValue()));
                        scene.lastUntilSomebodyTookOver();
                        standbys.heal();
                        scene.last(0.15);
                    } finally {
                        scene.network().heal();
                    }
                });
    }
}
