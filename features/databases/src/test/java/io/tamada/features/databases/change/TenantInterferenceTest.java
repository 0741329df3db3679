package io.tamada.features.databases.change;

import static io.tamada.features.databases.change.DatabaseChangesTest.change;
import static io.tamada.features.databases.change.DatabaseChangesTest.drop;
import static io.tamada.features.databases.change.DatabaseChangesTest.exists;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tamada.features.databases.model.DatabaseRequest;
import io.tamada.features.databases.model.PendingDrop;
import io.tamada.features.databases.report.DatabaseReader;
import io.tamada.postgres.Unprivileged;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Lets an application try to block or undo the operator's changes on a real server.
@Unprivileged
@Tag("slow")
class TenantInterferenceTest {

    private static final String STATE =
            "SELECT concat_ws(' ', datdba::regrole, datconnlimit, datacl, to_regrole('tamada_disabled')) FROM pg_database WHERE datname = 'shop'";

    @TempDir Path root;

    private static String listing(TestPrimary primary) {
        return primary.change(session -> new DatabaseReader(session).list()).databases().stream()
                .map(it -> String.join(" ", it.name(), it.owner(), it.state()))
                .toList()
                .toString();
    }

    private static void assertCannotAlter(TestPrimary primary, Map<String, String> shop) {
        assertThatThrownBy(() ->
                        primary.query(shop, "postgres", "ALTER DATABASE shop CONNECTION LIMIT -1"))
                .hasMessageContaining("must be owner");
    }

    @Test
    void onlyTheOperatorEnablesADisabledDatabaseWithAnyRelease() throws Exception {
        try (var primary = new TestPrimary(root)) {
            Map<String, String> shop = primary.create("shop");
            String before = primary.server.query(STATE);

            // These are the statements of a release that has no triggers on the catalog.
            primary.server.query(
                    "ALTER DATABASE shop CONNECTION LIMIT 0; UPDATE tamada_catalog.databases SET document = document || '{\"drop\": {\"at\": \"2100-01-01T00:00:00Z\", \"former_connection_limit\": -1, \"needs_backup\": false, \"removes_cluster\": false}}'");
            var term = new DatabaseReconciliation();
            assertThat(term.run(primary, primary).problems()).isEmpty();
            assertCannotAlter(primary, shop);
            assertThat(listing(primary)).isEqualTo("[shop shop_owner disabled]");
            primary.server.query(
                    "ALTER DATABASE shop CONNECTION LIMIT -1; INSERT INTO tamada_catalog.databases VALUES ('shop', (SELECT document - 'drop' FROM tamada_catalog.databases)) ON CONFLICT (name) DO UPDATE SET document = excluded.document");
            assertThat(primary.server.query(STATE)).isEqualTo(before);

            assertThat(drop(primary, "shop", PendingDrop.DEFAULT_DELAY)).isNotNull();
            assertCannotAlter(primary, shop);
            primary.server.query("ALTER DATABASE shop CONNECTION LIMIT -1");
            var _ = term.run(primary, primary);
            assertThat(primary.server.query(STATE)).isEqualTo(before);
            assertThat(listing(primary)).isEqualTo("[shop shop_owner ready]");
        }
    }

    @Test
    void noSettingOfTheDatabaseOrItsLoginsPreventsAChange() throws Exception {
        try (var primary = new TestPrimary(root)) {
            Map<String, String> shop = primary.create("shop");
            for (String setting :
                    List.of(
                            "default_transaction_read_only = on",
                            "statement_timeout = 1",
                            "idle_session_timeout = 1",
                            "idle_in_transaction_session_timeout = 1",
                            "role = shop_owner",
                            "search_path = nowhere",
                            "local_preload_libraries = missing")) {
                primary.query(shop, "postgres", "ALTER DATABASE shop SET " + setting);
            }
            primary.query(
                    shop,
                    "postgres",
                    "ALTER DATABASE shop IS_TEMPLATE true ALLOW_CONNECTIONS false; COMMENT ON DATABASE shop IS 'mine'; SELECT lo_create(0)");

            primary.create(new DatabaseRequest("shop", null, List.of("dblink"), null));
            assertThat(listing(primary)).isEqualTo("[shop shop_owner ready]");
            assertThat(
                            primary.server.query(
                                    "SELECT datallowconn FROM pg_database WHERE datname = 'shop'"))
                    .isEqualTo("f");

            primary.query(shop, "postgres", "SET ROLE NONE; ALTER ROLE shop_a PASSWORD 'mine'");
            change(primary, changes -> changes.rotate("shop", null, Duration.ZERO, false));
            assertThatThrownBy(() ->
                            primary.query(
                                    Map.of("DB_USER", "shop_a", "DB_PASSWORD", "mine"),
                                    "postgres",
                                    "SELECT"))
                    .hasMessageContaining("authentication failed");

            try (Connection elsewhere = primary.login(primary.variables("shop"), "postgres")) {
                assertThat(drop(primary, "shop", Duration.ZERO)).isNull();
                primary.server.awaitAnswer(
                        "SELECT count(*) FROM pg_stat_activity WHERE application_name ~ 'JDBC' AND pid <> pg_backend_pid()",
                        "0");
                assertThat(elsewhere.isValid(10)).isFalse();
            }
            assertThat(exists(primary, "shop")).isFalse();
        }
    }

    @Test
    void onlyThePreparedTransactionsThatBlockAChangeAreRolledBack() throws Exception {
        try (var primary = new TestPrimary(root)) {
            Map<String, String> shop = primary.create("shop");
            primary.query(shop, "shop", "BEGIN; CREATE TABLE t (); PREPARE TRANSACTION 'own'");
            primary.query(shop, "template1", "BEGIN; PREPARE TRANSACTION 'template'");
            primary.query(
                    shop,
                    "postgres",
                    "BEGIN; SET LOCAL ROLE NONE; ALTER ROLE shop_a PASSWORD 'mine'; PREPARE TRANSACTION 'role'");
            String prepared =
                    "SELECT coalesce(string_agg(gid, ' ' ORDER BY gid), '') FROM pg_prepared_xacts";

            primary.create("blog");
            assertThat(primary.server.query(prepared)).isEqualTo("own role");
            change(primary, changes -> changes.rotate("shop", null, Duration.ZERO, false));
            assertThat(primary.server.query(prepared)).isEqualTo("own");
            primary.query(
                    primary.variables("shop"),
                    "postgres",
                    "ALTER DATABASE shop ALLOW_CONNECTIONS false");
            assertThat(drop(primary, "shop", Duration.ZERO)).isNull();
            assertThat(exists(primary, "shop")).isFalse();
        }
    }

    /// Commits the application's statement as soon as the change waits for it.
    private static void race(TestPrimary primary, String statement, Runnable change)
            throws Exception {
        try (Connection open = primary.login(primary.variables("shop"), "postgres");
                Statement sql = open.createStatement()) {
            sql.execute("BEGIN; " + statement);
            CompletableFuture<Void> running = CompletableFuture.runAsync(change);
            primary.server.awaitAnswer("SELECT count(*) FROM pg_locks WHERE NOT granted", "1");
            sql.execute("COMMIT");
            running.join();
        }
    }

    @Test
    void aCommitOfTheApplicationDoesNotFailTheChangeThatWaitsForIt() throws Exception {
        try (var primary = new TestPrimary(root)) {
            primary.create("shop");
            race(
                    primary,
                    "SET ROLE NONE; ALTER ROLE shop_a PASSWORD 'mine'",
                    () -> change(primary, it -> it.rotate("shop", null, Duration.ZERO, false)));
            race(
                    primary,
                    "ALTER DATABASE shop CONNECTION LIMIT 5",
                    () -> drop(primary, "shop", Duration.ZERO));
            assertThat(exists(primary, "shop")).isFalse();
        }
    }

    @Test
    void anOpenMigrationDoesNotPreventAnAdoption() throws Exception {
        try (var primary = new TestPrimary(root)) {
            primary.server.query("CREATE ROLE app LOGIN PASSWORD 'kept'");
            primary.server.query("CREATE DATABASE shop OWNER app");
            Map<String, String> app = Map.of("DB_USER", "app", "DB_PASSWORD", "kept");
            primary.query(app, "shop", "CREATE TABLE t ()");
            try (Connection open = primary.login(app, "shop");
                    Statement statement = open.createStatement()) {
                statement.execute("BEGIN; ALTER TABLE t ADD n int");
                primary.create(new DatabaseRequest("shop", null, null, true));
                assertThat(open.isValid(10)).isFalse();
            }
        }
    }

    @Test
    void aFormerApplicationLeavesNothingInTheNextDatabase() throws Exception {
        try (var primary = new TestPrimary(root)) {
            primary.query(
                    primary.create("shop"),
                    "template1",
                    "SELECT lo_create(0); SET ROLE NONE; SELECT lo_create(0)");
            assertThat(drop(primary, "shop", Duration.ZERO)).isNull();

            assertThat(
                            primary.query(
                                    primary.create("blog"),
                                    "blog",
                                    "SELECT count(*) FROM pg_largeobject_metadata"))
                    .isEqualTo("0");
        }
    }

    @Test
    void theScriptOfAnExtensionDoesNotSeeTheApplicationsFunctions() throws Exception {
        try (var primary = new TestPrimary(root)) {
            Map<String, String> shop = primary.create("shop");
            // With this function in its search path, the script fails with an ambiguous call.
            primary.query(
                    shop,
                    "shop",
                    "CREATE EXTENSION citext; CREATE FUNCTION pg_buffercache_pages(n int DEFAULT 0) RETURNS int RETURN 7; ALTER EXTENSION citext ADD FUNCTION pg_buffercache_pages");
            // The objects of this extension belong to the application.
            primary.server.query("ALTER ROLE shop_owner SUPERUSER");
            primary.query(shop, "shop", "CREATE EXTENSION cube; ALTER ROLE shop_owner NOSUPERUSER");

            primary.create(
                    new DatabaseRequest(
                            "shop", null, List.of("pg_buffercache", "earthdistance"), null));

            assertThat(
                            primary.query(
                                    shop,
                                    "shop",
                                    "SELECT concat_ws(' ', pg_buffercache_pages(1), earth_distance(ll_to_earth(1, 2), ll_to_earth(1, 2)), to_regclass('public.pg_buffercache'), (SELECT string_agg(DISTINCT extnamespace::regnamespace::text, ' ') FROM pg_extension), has_schema_privilege('public', 'CREATE'))"))
                    .isEqualTo("7 0 pg_buffercache pg_catalog public t");
        }
    }
}
