package io.tamada.features.pooler;

import static io.tamada.features.pooler.Fixtures.config;
import static io.tamada.features.pooler.Fixtures.route;
import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.core.cluster.ClusterPoolingSettings;
import io.tamada.core.member.MemberName;
import io.tamada.postgres.pooler.ConnectionSlots;
import io.tamada.postgres.pooler.PgBouncerRelease;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

class PoolerConfigTest {

    private static String ini(PoolerConfig config, PoolRoute route) {
        return config.ini(Path.of("/run"), 6432, route);
    }

    @Test
    void onlyReleasesThatSupportPeersGetThem() {
        CancelPeers peers =
                CancelPeers.NONE.updated(
                        Fixtures.cluster("a", "b").members(),
                        new MemberName("a"),
                        PoolerAccess.READ_WRITE);
        PoolRoute route = new PoolRoute(route(true, true).target(), true, null, peers);
        assertThat(ini(config(124), route))
                .contains("peer_id = 98\n")
                .endsWith("[peers]\n99 = host=b port=6432\n");
        assertThat(ini(config(118), route)).doesNotContain("peer", "auth_dbname");
    }

    @Test
    void theReadOnlySettingIsRestoredWheneverAClientCouldHaveResetIt() {
        String readOnly = "SET default_transaction_read_only TO on\n";
        assertThat(ini(config(124), route(false, true)))
                .contains("server_reset_query = " + readOnly, "server_reset_query_always = 1");
        assertThat(ini(config(124), route(false, false))).contains("server_reset_query_always = 0");
        assertThat(ini(config(124), route(true, true)))
                .contains("server_reset_query_always = 0")
                .doesNotContain("read_only");
        PoolerConfig session =
                config(
                        config(124).release(),
                        Fixtures.SETTINGS.withMode(ClusterPoolingSettings.PoolMode.SESSION));
        assertThat(ini(session, route(false, true)))
                .containsPattern("server_reset_query = .*RESET ALL;.*; " + readOnly);
    }

    @Test
    void everyQueryFitsIntoPgBouncersBuffer() {
        for (PoolRoute route : List.of(route(true, true), route(false, true))) {
            assertThat(route.connectQuery(new ConnectionSlots(262_143, 10_000)))
                    .hasSizeLessThanOrEqualTo(506);
            assertThat(route.resetQuery(true)).hasSizeLessThanOrEqualTo(506);
            assertThat(route.resetAfterTransaction(config(124).release()))
                    .hasSizeLessThanOrEqualTo(506);
        }
    }

    private static PoolerConfig resetting(int release) {
        return config(
                config(release).release(),
                new PoolerSettings(Fixtures.SETTINGS, 20, 100, 5, List.of(), true));
    }

    @Test
    void aResetKeepsReadersReadOnlyAndSparesStatementsThatPgBouncerWouldMiss() {
        assertThat(ini(resetting(124), route(true, true)))
                .contains("server_reset_query_always = 1", "RESET ALL;DEALLOCATE ALL")
                .doesNotContain("read_only");
        assertThat(ini(resetting(124), route(false, false)))
                .containsPattern("server_reset_query = .*RESET ALL;.*read_only TO on\n");
        assertThat(ini(resetting(121), route(true, true))).doesNotContain("DEALLOCATE");
        assertThat(config(124).warnings(1, 0))
                .singleElement()
                .asString()
                .contains("--reset-sessions");
    }

    @Test
    void clientsHaveToPassTheTargetsRulesAndCannotUseThePoolersRole() {
        PoolRoute route =
                new PoolRoute(
                        route(true, true).target(),
                        true,
                        Fixtures.accepting("ann"),
                        CancelPeers.NONE);
        assertThat(config(124).hba(route).lines().skip(1))
                .startsWith("host all \"tamada_pooler\" 0.0.0.0 0.0.0.0 reject")
                .endsWith(
                        "host all \"ann\" 10.0.0.0 255.0.0.0 md5",
                        "host all all 10.0.0.0 255.0.0.0 reject");
    }

    @Test
    void withRulesByRoleOnlyThoseOfTheTargetApply() {
        PoolRoute route =
                new PoolRoute(
                        route(true, true).target(),
                        true,
                        Fixtures.accepting("ann"),
                        CancelPeers.NONE);
        assertThat(Fixtures.byRole(config(124), Fixtures.accepting("bob")).hba(route))
                .contains("host all \"ann\" 10.0.0.0 255.0.0.0 md5")
                .doesNotContain("bob");
    }

    @Test
    void furtherStartupParametersCanBeIgnored() {
        PoolerConfig config =
                config(
                        config(124).release(),
                        new PoolerSettings(
                                Fixtures.SETTINGS, 20, 100, 5, List.of("search_path"), false));
        assertThat(ini(config, route(true, true)))
                .containsPattern(
                        "ignore_startup_parameters = extra_float_digits,options,.*,search_path\n");
    }

    @Test
    void onlyReleasesThatIgnoreAllOptionsAreReported() {
        assertThat(config(119).warnings(1, 0)).anyMatch(warning -> warning.contains("PGOPTIONS"));
        assertThat(config(120).warnings(1, 0)).noneMatch(warning -> warning.contains("PGOPTIONS"));
    }

    @Test
    void thePoolsInUseAreComparedWithMaxConnections() {
        assertThat(resetting(124).warnings(3, 1)).isEmpty();
        assertThat(resetting(124).warnings(3, 2))
                .singleElement()
                .asString()
                .endsWith("raise max_connections, or run tamada config pooling --pool-size 9");
        assertThat(resetting(124).warnings(3, 5))
                .singleElement()
                .asString()
                .endsWith("raise max_connections");
    }

    @Test
    void theFaultsOfOldAndMixedReleasesAreNamed() {
        assertThat(resetting(118).warnings(1, 0))
                .hasSize(5)
                .allMatch(warning -> warning.startsWith("PgBouncer 1.18 "));
        assertThat(resetting(121).warnings(1, 0)).singleElement().asString().contains("password");
        assertThat(PgBouncerRelease.incompatibility(List.of("1.18", "", "1.24")))
                .contains("same release");
        assertThat(PgBouncerRelease.incompatibility(List.of("1.21", "", "1.24"))).isNull();
    }
}
