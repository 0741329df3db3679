package io.tamada.features.topology.plan;

import static io.tamada.features.topology.plan.Shapes.plan;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tamada.config.NewCluster;
import io.tamada.core.cluster.Departures;
import io.tamada.core.cluster.SyncState;
import io.tamada.rest.api.ApiJson;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

class TopologyPlannerTest {

    private static final ClusterShape SINGLE = Shapes.of("{}", "db1");
    private static final ClusterShape THREE = Shapes.of("{}", "db1", "db2", "db3");

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            textBlock =
                    """
                    {}                                                                          | db1         | 0
                    {'tamada':{'pooling':{'enabled':true}}}                                     | db1         | 1
                    {'tamada':{'pooling':{'enabled':true,'remove_at':'2027-01-31T13:00:00Z'}}} | db1         | 0
                    {}                                                                          | db1 db2     | 2
                    {'tamada':{'automatic_failover':false}}                                     | db1 db2 db3 | 2
                    {}                                                                          | db1 db2 db3 | 3
                    """)
    void theStageIsDerivedFromTheNodesAndTheSettings(String config, String nodes, int stage) {
        assertThat(Shapes.of(config, nodes.split(" ", -1)).footprint().stage()).isEqualTo(stage);
    }

    @Test
    void aNodeThatIsDownDoesNotChangeTheStage() {
        assertThat(Shapes.withDown(THREE, "db3").footprint().stage()).isEqualTo(3);
    }

    @Test
    void onlyTheFirstReplicasTurnAutomaticFailoverOffAndDoSoBeforeTheyJoin() throws PlanRefusal {
        TopologyChange first = plan(SINGLE, "{'change':'replicas','count':2}");
        assertThat(first.first().lines()).containsExactly("tamada.automatic_failover: false");
        assertThat(first.added()).containsExactly("db2", "db3");
        assertThat(first.appliedTo(SINGLE.footprint()).proxies()).containsExactly("db1");

        for (ClusterShape existing : List.of(Shapes.of("{}", "db1", "db2"), THREE)) {
            Footprint after =
                    plan(existing, "{'change':'replicas','count':3}")
                            .appliedTo(existing.footprint());
            assertThat(after.config().automaticFailover()).isTrue();
        }
    }

    @Test
    void theOptionsOfHighAvailabilityBecomeSettings() throws PlanRefusal {
        TopologyChange change =
                plan(
                        SINGLE,
                        "{'change':'HA','failover_seconds':10,'replication_mode':' Sync-All','maximum_lag_on_failover':-1,'auto_failback':true,'load_balancing':'least-connections'}");

        assertThat(change.last().lines())
                .containsExactly(
                        "loop_wait: 2",
                        "maximum_lag_on_failover: " + ExpansionRules.UNLIMITED_LAG,
                        "retry_timeout: 4",
                        "synchronous_mode: true",
                        "synchronous_node_count: 2",
                        "tamada.failback.node: db1",
                        "tamada.routing.enabled: true",
                        "tamada.routing.load_balancing: least_connections",
                        "ttl: 10");
        assertThat(change.warnings()).isEmpty();
    }

    /// The settings are `synchronous_mode`, `synchronous_mode_strict` and `synchronous_node_count`.
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    off      | quorum true 2  | OFF true 2
                    on       | off false 1    | ON false 1
                    on       | quorum true 2  | ON false 1
                    strict   | quorum false 2 | ON true 1
                    quorum   | off true 2     | QUORUM false 1
                    all      | quorum true 1  | ON false 3
                    async    | quorum true 2  | OFF true 2
                    sync     | off false 2    | ON false 1
                    sync     | quorum true 2  | QUORUM true 1
                    sync-all | off true 1     | ON true 3
                    sync_all | quorum false 1 | QUORUM false 3
                    """)
    void aReplicationModeBecomesSettings(String mode, String before, String after)
            throws PlanRefusal {
        String[] values = before.split(" ", -1);
        String config =
                "{'synchronous_mode':'%s','synchronous_mode_strict':%s,'synchronous_node_count':%s}"
                        .formatted(values[0], values[1], values[2]);
        ClusterShape shape = Shapes.of(config, "db1");

        var settings =
                plan(
                                shape,
                                "{'change':'replicas','count':3,'replication_mode':'%s'}"
                                        .formatted(mode))
                        .last()
                        .appliedTo(shape.config())
                        .synchronous();

        assertThat(settings.mode() + " " + settings.strict() + " " + settings.nodeCount())
                .isEqualTo(after);
    }

    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "ALL")
    void aReplicationModeMeansTheSameAsForANewCluster(NewCluster.SyncPreset mode)
            throws PlanRefusal {
        var created = new NewCluster(NewCluster.DEFAULT_TTL, mode, /* pooling= */ false);
        ClusterShape shape =
                Shapes.of(
                        ApiJson.text(Objects.requireNonNull(created.bootstrap().get("dcs"))),
                        "db1");
        String request = "{'change':'ha','replication_mode':'%s'}".formatted(mode.label());

        assertThat(plan(SINGLE, request).last().appliedTo(SINGLE.config()).synchronous())
                .isEqualTo(shape.config().synchronous());
        assertThat(plan(shape, request).last().lines())
                .noneMatch(it -> it.startsWith("synchronous"));
    }

    @ParameterizedTest
    @CsvSource({"db1, db2", "pg-09, pg-10", "primary, node2", "node-3f9a1c07, node2"})
    void aNewNodeContinuesTheSeriesOfNames(String first, String next) throws PlanRefusal {
        assertThat(plan(Shapes.of("{}", first), "{'change':'replicas'}").added())
                .containsExactly(next);
    }

    @Test
    void theNameOfANodeThatHasLeftIsNotReused() throws PlanRefusal {
        ClusterShape shape =
                Shapes.withView(
                        SINGLE,
                        view ->
                                view.withDepartures(
                                        new Departures(
                                                new TreeSet<>(Set.of("db2")), new TreeSet<>())));

        assertThat(plan(shape, "{'change':'ha'}").added()).containsExactly("db3", "db4");
    }

    @Test
    void shrinkingKeepsTheLeaderAndTheSynchronousStandby() throws PlanRefusal {
        ClusterShape shape =
                Shapes.withView(
                        Shapes.of(
                                "{'synchronous_mode':true,'tamada':{'failback':{'node':'db1'}}}",
                                "db1",
                                "db2",
                                "db3"),
                        view -> view.withSync(new SyncState("db1", List.of("db3"), 0)));

        TopologyChange change = plan(shape, "{'change':'shrink'}");

        assertThat(change.removed()).containsExactly("db2");
        assertThat(change.newLeader()).isNull();
        assertThat(change.first().lines())
                .containsExactly(
                        "tamada.automatic_failover: false", "tamada.failback.node: (default)");
    }

    @Test
    void inSynchronousModeOnlyASynchronousStandbyCanBecomeThePrimary() throws PlanRefusal {
        ClusterShape shape =
                Shapes.withView(
                        Shapes.of("{'synchronous_mode':true}", "db1", "db2", "db3"),
                        view -> view.withSync(new SyncState("db1", List.of("db3"), 0)));

        assertThat(plan(shape, "{'change':'shrink','keep':'db3'}").newLeader()).isEqualTo("db3");
        assertThatThrownBy(() -> plan(shape, "{'change':'shrink','keep':'db2'}"))
                .hasMessageContaining("db2 cannot become the primary");
    }

    @Test
    void withSitesAnyStandbyBecomesThePrimaryThroughQuorumMode() throws PlanRefusal {
        ClusterShape shape =
                Shapes.withView(
                        Shapes.withSites(
                                Shapes.of("{'synchronous_mode':true}", "db1", "db2", "db3"), "aab"),
                        view -> view.withSync(new SyncState("db1", List.of("db3"), 0)));

        TopologyChange local = plan(shape, "{'change':'shrink','keep':'db2'}");

        assertThat(local.newLeader()).isEqualTo("db2");
        assertThat(local.removed()).containsExactly("db1");
        assertThat(local.first().lines()).contains("synchronous_mode: quorum");
        assertThat(local.last().lines()).containsExactly("synchronous_mode: true");
        assertThat(plan(shape, "{'change':'shrink','keep':'db3'}").settings().values())
                .doesNotContainKey("synchronous_mode");
        assertThat(plan(shape, "{'change':'shrink','keep':'db2','to_stage':0}").settings().lines())
                .contains("synchronous_mode: false");
    }

    @Test
    void aLocalStandbyStopsBeingSynchronousWhenTheShrinkLowersTheirNumber() throws PlanRefusal {
        ClusterShape shape =
                Shapes.withView(
                        Shapes.withSites(
                                Shapes.of(
                                        "{'synchronous_mode':true,'synchronous_node_count':2}",
                                        "db1",
                                        "db2",
                                        "db3"),
                                "aab"),
                        view -> view.withSync(new SyncState("db1", List.of("db2", "db3"), 0)));

        assertThat(plan(shape, "{'change':'shrink','keep':'db2'}").first().lines())
                .contains("synchronous_node_count: 1", "synchronous_mode: quorum");
    }

    @Test
    void aShrinkKeepsAsManySitesAsItCan() throws PlanRefusal {
        ClusterShape shape =
                Shapes.withView(
                        Shapes.withSites(
                                Shapes.of(
                                        "{'synchronous_mode':'quorum'}",
                                        "db1",
                                        "db2",
                                        "db3",
                                        "db4",
                                        "db5"),
                                "aabbc"),
                        view ->
                                view.withSync(
                                        new SyncState("db1", List.of("db3", "db4", "db5"), 2)));

        assertThat(plan(shape, "{'change':'shrink','count':2}").removed())
                .containsExactlyInAnyOrder("db2", "db4");
        assertThat(plan(shape, "{'change':'shrink','keep':'db3'}").removed())
                .containsExactlyInAnyOrder("db1", "db2", "db4");
    }

    @Test
    void onlyThePrimaryRegionChangesThePooling() throws PlanRefusal {
        String link =
                "'tamada':{'region':{'id':'1','name':'west','other':'east','term':1,'primary':'%s'}}";
        ClusterShape standby =
                Shapes.of(
                        "{'standby_cluster':{'host':'db9'}," + link.formatted("east") + "}", "db1");
        ClusterShape primary = Shapes.of("{" + link.formatted("west") + "}", "db1");

        assertThatThrownBy(() -> plan(standby, "{'change':'pooling'}"))
                .hasMessageContaining("gets its pooling from east");
        assertThat(plan(primary, "{'change':'pooling'}").settings().lines())
                .contains("tamada.pooling.enabled: true");
    }

    @Test
    void haproxyStaysOnThePrimary() throws PlanRefusal {
        ClusterShape shape =
                Shapes.of("{'tamada':{'routing':{'enabled':true}}}", "db3", "db1", "db2");

        assertThat(plan(shape, "{'change':'shrink'}").appliedTo(shape.footprint()).proxies())
                .containsExactly("db3");
    }

    @Test
    void aSingleServerDoesNotWaitForAStandbyAndKeepsItsPoolerForAnHour() throws PlanRefusal {
        ClusterShape shape =
                Shapes.of(
                        "{'synchronous_mode':true,'synchronous_mode_strict':true,'tamada':{'pooling':{'enabled':true}}}",
                        "db1",
                        "db2",
                        "db3");

        TopologyChange change =
                plan(
                        Shapes.withDown(shape, "db2"),
                        "{'change':'shrink','to_stage':0,'keep':'db3'}");

        assertThat(change.first().lines()).containsExactly("synchronous_mode: false");
        assertThat(change.newLeader()).isEqualTo("db3");
        assertThat(change.removed())
                .as("the node that is down leaves first")
                .containsExactly("db2", "db1");
        assertThat(change.last().lines())
                .containsExactly("tamada.pooling.remove_at: 2027-01-31T13:00:00Z");
        assertThat(change.warnings())
                .anyMatch(it -> it.startsWith("Disabling HA"))
                .anyMatch(it -> it.startsWith("Removing replicas"))
                .anyMatch(it -> it.startsWith("Removing connection pooling"));
    }

    @Test
    void removingSomeReplicasKeepsHighAvailability() throws PlanRefusal {
        ClusterShape five = Shapes.of("{}", "db1", "db2", "db3", "db4", "db5");

        assertThat(plan(five, "{'change':'shrink','count':2}").appliedTo(five.footprint()).stage())
                .isEqualTo(3);
    }

    @Test
    void aRollbackRestoresTheSettingsInReverseOrderAndKeepsTheData() throws PlanRefusal {
        ClusterShape shape =
                Shapes.of(
                        "{'synchronous_mode':true,'tamada':{'automatic_failover':false}}",
                        "db2",
                        "db1");
        var checkpoint =
                new Checkpoint(
                        0,
                        Shapes.NOW,
                        null,
                        List.of("db2"),
                        SettingsEdit.NONE.remove("tamada.automatic_failover"),
                        SettingsEdit.NONE.remove("synchronous_mode"),
                        Shapes.NOW);

        TopologyChange change =
                TopologyPlanner.plan(
                        Shapes.request("{'change':'rollback'}"),
                        shape,
                        new TopologyPlanner.PlanConditions(Shapes.NOW, checkpoint, null, null));

        assertThat(change.first().lines()).containsExactly("synchronous_mode: (default)");
        assertThat(change.newLeader()).isEqualTo("db1");
        assertThat(change.removed()).containsExactly("db2");
        assertThat(change.keepsData()).isTrue();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            textBlock =
                    """
                    {}                                              | invalid_request        | change: found ''
                    {'change':'replicas','count':6}                 | invalid_request        | count: found 6, expected 1 to 5
                    {'change':'pooling','count':1}                  | invalid_request        | count: found a value
                    {'change':'pooling','pool_mode':'fast'}         | invalid_request        | expected one of transaction
                    {'change':'replicas','count':3,'names':['a b']} | invalid_request        | names: found 'a b'
                    {'change':'replicas','count':3,'names':['DB1']} | invalid_request        | no other node has
                    {'change':'replicas','count':4,'names':['x']}   | invalid_request        | one for each new node
                    {'change':'ha','maximum_lag_on_failover':0}     | invalid_request        | 0 with asynchronous replication
                    {'change':'ha','replication_mode':'fast'}       | invalid_request        | expected one of off, on, strict
                    {'change':'ha','preferred_node':'db7'}          | invalid_request        | expected one of db1, db2, db3
                    {'change':'shrink','keep':'db7'}                | invalid_request        | expected one of db1, db2, db3
                    {'change':'shrink','to_stage':0,'count':1}      | invalid_request        | stage 0 has no replicas
                    {'change':'replicas','count':1}                 | operation_not_possible | tamada shrink --replicas 1
                    {'change':'rollback'}                           | operation_not_possible | No expansion has succeeded
                    {'change':'ha','enable_haproxy':false}          | nothing_to_do          | already
                    {'change':'remove_pooling'}                     | nothing_to_do          | Pooling is off
                    """)
    void aRefusalSaysWhatIsWrong(String request, String code, String text) {
        assertThatThrownBy(() -> plan(THREE, request))
                .hasMessageContaining(text)
                .isInstanceOfSatisfying(
                        PlanRefusal.class,
                        it -> assertThat(it.problem().problem().code()).isEqualTo(code));
    }

    @Test
    void aClusterThatIsNotReadyIsNotChanged() {
        String ha = "{'change':'ha'}";
        assertThatThrownBy(() -> plan(Shapes.of("{'pause':true}", "db1"), ha))
                .hasMessageContaining("paused");
        assertThatThrownBy(() -> plan(Shapes.withDown(THREE, "db1"), ha))
                .hasMessageContaining("no running primary");
        assertThatThrownBy(() -> plan(Shapes.withDown(THREE, "db2"), ha))
                .hasMessageContaining("tamada node remove db2");
        String present = "{'change':'ha','enable_haproxy':false}";
        assertThatThrownBy(() -> plan(Shapes.withDown(THREE, "db2"), present))
                .hasMessageContaining("db2 is down");
        assertThatThrownBy(() -> plan(Shapes.withReport(THREE, "db2", null), ha))
                .hasMessageContaining("earlier release");
        assertThatThrownBy(() ->
                        plan(
                                Shapes.withReport(
                                        THREE,
                                        "db2",
                                        new NodeReport(false, false, null, null, false)),
                                ha))
                .hasMessageContaining("HAProxy is not installed on db2");
    }

    @Test
    void machinesThatOtherClustersNeedAreNotRemoved() throws PlanRefusal {
        var conditions = new TopologyPlanner.PlanConditions(Shapes.NOW, null, null, "needed");

        assertThatThrownBy(() ->
                        TopologyPlanner.plan(
                                Shapes.request("{'change':'shrink'}"), THREE, conditions))
                .hasMessage("needed");
        assertThat(
                        TopologyPlanner.plan(
                                        Shapes.request("{'change':'pooling'}"), THREE, conditions)
                                .removed())
                .isEmpty();
    }

    @Test
    void aPlanShowsTheResourcesAndTheCost() throws PlanRefusal {
        ClusterShape shape =
                Shapes.of(
                        "{'tamada':{'prices':{'currency':'EUR','node':15,'etcd':5,'proxy':5,'gigabyte':0.02}}}",
                        "db1");
        String ha = "{'change':'ha'}";

        TopologyPlan plan =
                new PlanEstimates(10L << 30, 1L << 30, 0)
                        .describe(Shapes.request(ha), plan(shape, ha), shape, List.of());

        assertThat(plan.diskBytes()).isEqualTo(22L << 30);
        assertThat(Objects.requireNonNull(plan.cost()).total()).isEqualTo("75.60");
        assertThat(plan.costDifference()).isEqualTo("55.40");
        assertThat(plan.warnings()).anyMatch(it -> it.startsWith("No provisioner"));
    }

    @Test
    void theRequestOfAPlanDoesNotShrinkFurtherIfItIsSentAgain() throws PlanRefusal {
        String shrink = "{'change':'shrink'}";
        TopologyRequest planned =
                new PlanEstimates(0, 0, 0)
                        .describe(Shapes.request(shrink), plan(THREE, shrink), THREE, List.of())
                        .request();
        ClusterShape afterward = Shapes.of("{'tamada':{'automatic_failover':false}}", "db1", "db2");

        assertThatThrownBy(() -> TopologyPlanner.plan(planned, afterward, Shapes.USUAL))
                .hasMessageContaining("already");
    }

    @Test
    void theHealthCheckNamesTheFirstProblem() {
        List<String> nodes = THREE.nodes();
        ClusterShape routed =
                Shapes.of(
                        "{'tamada':{'routing':{'enabled':true,'nodes':['db2']}}}",
                        "db1",
                        "db2",
                        "db3");
        Function<Integer, ClusterShape> withPrimaries =
                count ->
                        Shapes.withReport(
                                routed,
                                "db2",
                                new NodeReport(
                                        false,
                                        true,
                                        new NodeReport.ProxyReport(1, 2, 3, count, 2, 0, 0),
                                        null,
                                        false));

        assertThat(TopologyHealthRules.problem(withPrimaries.apply(1), nodes, Set.of())).isNull();
        assertThat(TopologyHealthRules.problem(withPrimaries.apply(0), nodes, Set.of()))
                .contains("does not route");
        assertThat(TopologyHealthRules.problem(routed, nodes, Set.of()))
                .contains("HAProxy is not running on db2");
        assertThat(TopologyHealthRules.problem(Shapes.withDown(THREE, "db3"), nodes, Set.of()))
                .contains("db3 is not streaming");
        assertThat(
                        TopologyHealthRules.problem(
                                Shapes.of("{'synchronous_mode':true}", "db1", "db2", "db3"),
                                nodes,
                                Set.of()))
                .contains("no synchronous standby");
        assertThat(
                        TopologyHealthRules.problem(
                                Shapes.of("{'tamada':{'pooling':{'enabled':true}}}", "db1"),
                                List.of("db1"),
                                Set.of()))
                .contains("pooler of db1");
    }

    @Test
    void aWitnessIsTheThirdNodeOfHighAvailability() throws PlanRefusal {
        String request = "{'change':'ha','witness':true}";

        Footprint after = plan(SINGLE, request).appliedTo(SINGLE.footprint());

        assertThat(after.nodes()).containsExactly("db1", "db2");
        assertThat(after.witnesses()).containsExactly("db3");
        assertThat(after.stage()).isEqualTo(3);
        assertThatThrownBy(() -> plan(THREE, request))
                .hasMessageContaining("The cluster has three nodes");
    }
}
