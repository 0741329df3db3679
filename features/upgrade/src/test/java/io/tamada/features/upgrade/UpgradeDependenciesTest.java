package io.tamada.features.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.core.cluster.ClusterView;
import io.tamada.core.cluster.Departures;
import io.tamada.core.cluster.SystemIdentifier;
import io.tamada.core.cluster.VersionChange;
import io.tamada.core.member.MemberName;
import io.tamada.core.wal.Lsn;
import io.tamada.features.api.ClusterScene;
import io.tamada.platform.dependency.ClusterResource;
import io.tamada.platform.dependency.Dependencies;
import io.tamada.platform.dependency.Dependency;
import io.tamada.rest.api.ApiJson;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class UpgradeDependenciesTest {

    private static final MemberName KEEPER = new MemberName("b");
    private static final SystemIdentifier FORMER = new SystemIdentifier("7450000000000000001");
    private static final SystemIdentifier PRESENT = new SystemIdentifier("7450000000000000002");
    private static final ClusterView UPGRADED = changed(15, 17, KEEPER);
    private static final ClusterView KEEPER_DOWN =
            UPGRADED.withMembers(List.of(UPGRADED.members().getFirst()));
    private static final ClusterView KEEPER_LEFT =
            KEEPER_DOWN.withDepartures(new Departures(new TreeSet<>(Set.of("b")), new TreeSet<>()));

    private static ClusterView changed(int from, int to, @Nullable MemberName keeper) {
        var change =
                new VersionChange(
                        PRESENT, to, new MemberName("a"), FORMER, from, Lsn.ZERO, keeper, 0);
        return new ClusterScene().view.withVersionChange(change);
    }

    private static List<ClusterResource> needed(ClusterView view) {
        return Dependencies.of(view).all().stream().map(Dependency::resource).toList();
    }

    private static KeptDataReport status(
            ClusterView view, SystemIdentifier system, String... kept) {
        Map<String, Object> response = Map.of("system", system.value(), "kept_systems", kept);
        return KeptDataReport.of(
                "main",
                view,
                _ -> ApiJson.MAPPER.convertValue(response, MemberUpgradeReport.class));
    }

    @Test
    void anUpgradeNeedsItsKeeperTheLastBackupAndTheSuperusersPassword() {
        assertThat(needed(UPGRADED))
                .containsExactlyInAnyOrder(
                        ClusterResource.member("b"),
                        ClusterResource.dataDirectory(KEEPER, FORMER),
                        ClusterResource.lastBackup(FORMER.value()),
                        ClusterResource.password("superuser"));
        assertThat(needed(KEEPER_DOWN)).isEqualTo(needed(UPGRADED));
        assertThat(Dependencies.of(UPGRADED).conflictWithRemovalOf("b"))
                .contains("the upgrade to PostgreSQL 17", "tamada upgrade confirm");
        assertThat(Dependencies.of(UPGRADED).conflictWithRemovalOf("c")).isNull();
    }

    @Test
    void aRollbackNeedsOnlyItsKeeper() {
        assertThat(needed(changed(17, 15, KEEPER)))
                .containsExactlyInAnyOrder(
                        ClusterResource.member("b"), ClusterResource.dataDirectory(KEEPER, FORMER));
    }

    @Test
    void aConfirmationEndsAllDependencies() {
        assertThat(needed(changed(15, 17, null))).isEmpty();
    }

    @Test
    void withoutItsKeeperAnUpgradeStillNeedsTheLastBackup() {
        assertThat(needed(KEEPER_LEFT)).containsExactly(ClusterResource.lastBackup(FORMER.value()));
    }

    @Test
    void theStatusPromisesTheFormerDataOnlyIfTheKeeperHasIt() {
        assertThat(status(UPGRADED, PRESENT, FORMER.value()).text()).contains("b keeps the data");
        assertThat(status(UPGRADED, FORMER).text()).contains("b keeps the data");
        assertThat(status(KEEPER_DOWN, PRESENT).text())
                .contains("is not responding", "tamada node remove b")
                .doesNotContain("keeps");
        assertThat(List.of(status(KEEPER_LEFT, PRESENT), status(UPGRADED, PRESENT)))
                .allSatisfy(report -> {
                    assertThat(report.status().keptOn()).isNull();
                    assertThat(report.text())
                            .contains("cannot return to PostgreSQL 15")
                            .doesNotContain("keeps");
                });
    }
}
