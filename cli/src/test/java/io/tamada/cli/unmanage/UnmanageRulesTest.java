package io.tamada.cli.unmanage;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.core.cluster.ClusterConfig;
import io.tamada.core.cluster.ClusterStatus;
import io.tamada.core.cluster.ClusterView;
import io.tamada.core.cluster.Departures;
import io.tamada.core.cluster.LeaderKey;
import io.tamada.core.cluster.RemoteSource;
import io.tamada.core.member.Member;
import io.tamada.core.member.MemberState;
import io.tamada.core.membership.RemovalCheck;
import io.tamada.features.api.ClusterScene;
import io.tamada.platform.dependency.ClusterResource;
import io.tamada.platform.dependency.Dependencies;
import io.tamada.platform.dependency.Dependency;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

class UnmanageRulesTest {

    private static final Member DB1 = ClusterScene.primary(ClusterScene.standby("db1"));
    private static final Member DB2 = ClusterScene.standby("db2");
    private static final ClusterView ALONE =
            ClusterView.EMPTY
                    .withConfig(ClusterConfig.DEFAULTS)
                    .withLeader(new LeaderKey(DB1.name(), 1, 1, 1))
                    .withMembers(List.of(DB1));

    private static List<String> refusals(ClusterView view, String... remembered) {
        return refusals(DB1, view, List.of(remembered), List.of(), List.of());
    }

    private static List<String> refusals(
            Member self,
            ClusterView view,
            List<String> remembered,
            List<Dependency> dependencies,
            List<String> dedicated) {
        return UnmanageRules.refusals(
                new UnmanageRules.ClusterFacts(
                        self.name(),
                        view,
                        RemovalCheck.namesBySlot(view, List.of(), remembered).values(),
                        new Dependencies(dependencies),
                        dedicated));
    }

    @Test
    void theOnlyPrimaryIsAcceptedAfterTheOthersHaveLeft() {
        var left = new Departures(new TreeSet<>(Set.of("db2")), new TreeSet<>());
        assertThat(refusals(ALONE.withDepartures(left), "db1", "db2")).isEmpty();
    }

    static Stream<Arguments> obstacles() {
        ClusterConfig config = ClusterConfig.DEFAULTS;
        return Stream.of(
                Arguments.of(ALONE.withMembers(List.of(DB1, DB2)), "db2 could become the primary"),
                Arguments.of(ALONE.withWitnesses(List.of(DB2)), "db2 is a witness"),
                Arguments.of(
                        ALONE.withStatus(
                                ClusterStatus.EMPTY.withRetainSlots(List.of("db1", "db2"))),
                        "db2 is down"),
                Arguments.of(ALONE.withLeader(null), "tamada why"),
                Arguments.of(
                        ALONE.withMembers(List.of(DB1.withState(MemberState.STOPPED))),
                        "no running primary"),
                Arguments.of(ALONE.withConfig(config.withPause(true)), "tamada cluster resume"),
                Arguments.of(
                        ALONE.withConfig(config.withHasOtherRegion(true)),
                        "tamada cluster region remove"),
                Arguments.of(
                        ALONE.withConfig(
                                config.withRemote(
                                        new RemoteSource(
                                                "db9", 5432, null, List.of(), null, null, null))),
                        "follows another one"));
    }

    @ParameterizedTest
    @MethodSource("obstacles")
    void eachObstacleIsNamed(ClusterView view, String expected) {
        assertThat(refusals(view)).singleElement().asString().contains(expected);
    }

    @Test
    void aMemberThatOnlyTheHistoryKnowsMustBeRemoved() {
        assertThat(refusals(ALONE, "db3"))
                .singleElement()
                .asString()
                .contains("db3 is down", "tamada node remove db3");
    }

    @Test
    void aStandbyIsSentToThePrimary() {
        assertThat(
                        refusals(
                                DB2,
                                ALONE.withMembers(List.of(DB1, DB2)),
                                List.of(),
                                List.of(),
                                List.of()))
                .singleElement()
                .asString()
                .contains("db2 is a standby", "on db1", "tamada switchover --candidate db2");
    }

    @Test
    void unconfirmedOperationsAndDedicatedClustersAreInTheWay() {
        var upgrade = new Dependency(ClusterResource.DATA, "the upgrade is not confirmed");
        assertThat(
                        String.join(
                                "\n",
                                refusals(DB1, ALONE, List.of(), List.of(upgrade), List.of("shop"))))
                .contains("while the upgrade is not confirmed.", "tamada cluster destroy shop");
    }

    @Test
    void aFormerMemberThatStillStreamsIsInTheWayButAnotherConsumerIsNot() {
        var server =
                new ManagedServer(
                        Map.of(),
                        Map.of(),
                        Set.of(),
                        List.of(
                                new ManagedServer.ServerSlot("db2", true, true),
                                new ManagedServer.ServerSlot("barman", true, true)),
                        List.of(),
                        false,
                        new TreeMap<>());
        assertThat(UnmanageRules.refusals(server, Set.of("db2")))
                .singleElement()
                .asString()
                .contains("slot db2");
        var gate =
                new ManagedServer.AccessLine(
                        "local", "tamada_client_gate", "tamada_client_gate", "", "reject");
        assertThat(UnmanageRules.refusals(server.withRules(List.of(gate)), Set.of()))
                .singleElement()
                .asString()
                .contains("synchronous_mode=false");
    }
}
