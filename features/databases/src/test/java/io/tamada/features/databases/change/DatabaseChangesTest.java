package io.tamada.features.databases.change;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tamada.dcs.secret.SecretStoreException;
import io.tamada.features.databases.ImportedDatabases;
import io.tamada.features.databases.catalog.SqlRunner;
import io.tamada.features.databases.change.PrimarySite.BackupProgress;
import io.tamada.features.databases.model.CatalogSite;
import io.tamada.features.databases.model.DatabaseRequest;
import io.tamada.features.databases.model.ManagedDatabase;
import io.tamada.features.databases.model.PendingDrop;
import io.tamada.features.databases.report.DatabaseReader;
import io.tamada.features.databases.report.SharedOwner;
import io.tamada.postgres.Unprivileged;
import io.tamada.postgres.sql.SqlFailure;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Creates, rotates and drops databases on a real server.
@Unprivileged
@Tag("slow")
class DatabaseChangesTest {

    private static final String OWN_ROLES =
            "SELECT coalesce(string_agg(rolname, ' ' ORDER BY rolname), '') FROM pg_roles WHERE rolname !~ '^(pg_|postgres|replicator|rewinder)'";

    @TempDir Path root;

    static @Nullable PendingDrop drop(TestPrimary primary, String name, Duration delay) {
        return primary.change(
                        session -> {
                            var remover = new DatabaseRemover(session);
                            return Optional.ofNullable(
                                    remover.advance(remover.disable(name, delay, true)));
                        })
                .orElse(null);
    }

    interface CredentialWork {
        void on(CredentialChanges changes) throws SqlFailure, SecretStoreException;
    }

    static void change(TestPrimary primary, CredentialWork work) {
        var _ =
                primary.change(session -> {
                    work.on(new CredentialChanges(session));
                    return true;
                });
    }

    static boolean exists(TestPrimary primary, String name) throws SQLException {
        return !primary.server
                .query("SELECT 1 FROM pg_database WHERE datname = '" + name + "'")
                .isEmpty();
    }

    /// A restored cluster can have such a database without the operation that would remove it.
    @Test
    void anUnfinishedImportCannotBeUsedAndIsDroppedOnlyWithoutItsOperation() throws Exception {
        try (var primary = new TestPrimary(root)) {
            var imports = new ImportedDatabases(primary, primary, primary);
            imports.create("shop", "tamada_import_1", "");
            assertThat(imports.find("shop", "tamada_import_2")).isNull();
            assertThat(primary.change(session -> session.catalog().get("shop")).version())
                    .as("earlier releases must not complete it")
                    .isGreaterThan(ManagedDatabase.VERSION);
            primary.isImportActive = true;
            assertThatThrownBy(() -> primary.create("shop"))
                    .hasMessageContaining("until its import has finished");
            assertThatThrownBy(() -> drop(primary, "shop", Duration.ZERO))
                    .hasMessageContaining("is being imported");
            try (SqlRunner inside = primary.connect("shop")) {
                inside.execute(
                        "CREATE SUBSCRIPTION tamada_import_1 CONNECTION '' PUBLICATION p WITH (connect = false)");
            }
            assertThat(primary.<List<String>>change(DatabaseReconciliation::unfinishedImports))
                    .isEmpty();
            primary.isImportActive = false;
            assertThat(primary.<List<String>>change(DatabaseReconciliation::unfinishedImports))
                    .containsExactly("shop");
            assertThat(drop(primary, "shop", Duration.ZERO)).isNull();
            assertThat(exists(primary, "shop")).isFalse();

            imports.create("shop", "tamada_import_2", "");
            imports.open("shop", "tamada_import_2", "test");
            imports.discard("shop", "tamada_import_2");
            assertThat(
                            primary.query(
                                    primary.create("shop"),
                                    "shop",
                                    "SELECT rolbypassrls FROM pg_roles WHERE rolname = current_user"))
                    .isEqualTo("f");
            assertThat(primary.change(session -> session.catalog().get("shop")).version())
                    .isEqualTo(ManagedDatabase.VERSION);
        }
    }

    @Test
    void applicationsAreIsolatedAndTheirObjectsBelongToTheOwner() throws Exception {
        try (var primary = new TestPrimary(root)) {
            Map<String, String> shop =
                    primary.create(new DatabaseRequest("My-Shop", null, List.of("pg_trgm"), null));
            Map<String, String> blog = primary.create("blog");
            Map<String, String> web = primary.attach("My-Shop", "web", false);
            Map<String, String> report = primary.attach("My-Shop", "report", true);

            primary.query(
                    web,
                    "My-Shop",
                    "CREATE SCHEMA s; CREATE TABLE s.t AS SELECT similarity('a', 'a') AS n");
            assertThat(
                            primary.query(
                                    shop,
                                    "My-Shop",
                                    "SELECT tableowner FROM pg_tables WHERE tablename = 't'"))
                    .isEqualTo("My-Shop_owner");
            assertThat(primary.query(report, "My-Shop", "TABLE s.t")).isEqualTo("1");
            assertThatThrownBy(() ->
                            primary.query(report, "My-Shop", "BEGIN READ WRITE; DELETE FROM s.t"))
                    .hasMessageContaining("permission denied");
            assertThatThrownBy(() -> primary.query(blog, "My-Shop", "SELECT 1"))
                    .hasMessageContaining("permission denied for database");
            for (String table :
                    List.of("tamada_catalog.databases", "tamada_catalog.keys", "pg_authid")) {
                assertThatThrownBy(() -> primary.query(blog, "postgres", "TABLE " + table))
                        .hasMessageContaining("permission denied");
            }
            assertThat(primary.statements.toString() + primary.events)
                    .contains("SCRAM-SHA-256$")
                    .doesNotContain(shop.get("DB_PASSWORD"), web.get("DB_PASSWORD"));

            primary.statements.clear();
            assertThat(primary.create("blog")).isEqualTo(blog);
            assertThat(primary.attach("My-Shop", "web", false)).isEqualTo(web);
            assertThat(primary.statements).as("a repeated request changes nothing").isEmpty();

            try (Connection open = primary.login(web, "My-Shop")) {
                assertThat(
                                primary.change(session -> new DatabaseReader(session).list())
                                        .databases())
                        .map(it -> it.name() + " " + it.state() + " " + it.applications())
                        .containsExactly("My-Shop ready [report, web]", "blog ready []");
                change(primary, changes -> changes.detach("My-Shop", "web", null, null));
                primary.server.awaitAnswer(
                        "SELECT count(*) FROM pg_stat_activity WHERE datname = 'My-Shop'", "0");
                assertThat(open.isValid(10)).isFalse();
            }
            assertThatThrownBy(() -> primary.query(web, "My-Shop", "SELECT 1"))
                    .hasMessageContaining("authentication failed");
            assertThat(primary.query(shop, "My-Shop", "TABLE s.t")).isEqualTo("1");
        }
    }

    @Test
    void anApplicationInTheTemplateDoesNotAffectTheNextDatabase() throws Exception {
        try (var primary = new TestPrimary(root)) {
            primary.create("shop");
            Map<String, String> report = primary.attach("shop", "report", true);
            Map<String, String> shop = primary.variables("shop");
            primary.query(shop, "template1", "SELECT lo_from_bytea(0, 'left')");
            primary.query(
                    shop, "template1", "ALTER DEFAULT PRIVILEGES GRANT ALL ON TABLES TO PUBLIC");
            primary.server.query("GRANT CREATE ON TABLESPACE pg_default TO shop_owner");
            try (SqlRunner administrator = primary.connect("template1")) {
                administrator.execute("CREATE TABLE public.prepared ()");
            }

            Map<String, String> blog;
            try (Connection sitting = primary.login(report, "template1")) {
                blog = primary.create("blog");
                assertThat(sitting.isValid(10)).isFalse();
            }
            assertThat(
                            primary.query(
                                    blog,
                                    "blog",
                                    "SELECT concat_ws(' ', to_regclass('prepared'), (SELECT count(*) FROM pg_largeobject_metadata), (SELECT string_agg(DISTINCT defaclrole::regrole::text, ' ') FROM pg_default_acl))"))
                    .isEqualTo("prepared 0 blog_owner");
            assertThat(
                            primary.query(
                                    shop,
                                    "shop",
                                    "SELECT has_tablespace_privilege('pg_default', 'CREATE')"))
                    .isEqualTo("t");
        }
    }

    @Test
    void anOpenTransactionOfTheApplicationBlocksNeitherARotationNorADrop() throws Exception {
        try (var primary = new TestPrimary(root)) {
            try (Connection open = primary.login(primary.create("shop"), "postgres");
                    Statement statement = open.createStatement()) {
                statement.execute("SET ROLE NONE; BEGIN; ALTER ROLE shop_a PASSWORD 'mine'");
                change(primary, changes -> changes.rotate("shop", null, Duration.ZERO, false));
                assertThat(open.isValid(10)).isFalse();
            }
            try (Connection open = primary.login(primary.variables("shop"), "postgres");
                    Statement statement = open.createStatement()) {
                statement.execute("BEGIN; ALTER DATABASE shop CONNECTION LIMIT 5");
                assertThat(drop(primary, "shop", Duration.ZERO)).isNull();
            }
            assertThat(exists(primary, "shop")).isFalse();
        }
    }

    @Test
    void databasesWithOneOwnerAreReportedAsNotSeparated() throws Exception {
        try (var primary = new TestPrimary(root)) {
            primary.server.query("CREATE ROLE legacy; CREATE ROLE boss IN ROLE legacy");
            primary.server.query("CREATE DATABASE crm OWNER legacy");
            primary.server.query("CREATE DATABASE payroll OWNER boss");
            primary.create("shop");
            primary.create(new DatabaseRequest("crm", null, null, true));
            primary.create(new DatabaseRequest("payroll", null, null, true));

            assertThat(
                            primary.<List<SharedOwner>>change(
                                    it -> SharedOwner.findAmong(it.sql(), it.catalog().all())))
                    .containsExactly(
                            new SharedOwner("crm", "legacy", "payroll"),
                            new SharedOwner("payroll", "boss", "crm"));
            assertThat(primary.connection("crm").notes())
                    .anyMatch(note -> note.contains("crm and payroll are not separated"));
        }
    }

    @Test
    void aRotationKeepsTheSettingsOfTheLogin() throws Exception {
        try (var primary = new TestPrimary(root)) {
            primary.create("shop");
            primary.server.query(
                    "ALTER ROLE shop_a CONNECTION LIMIT 7; ALTER ROLE shop_a SET search_path = \"a, b\", c; ALTER ROLE shop_a IN DATABASE shop SET work_mem = '7MB'");
            String settings =
                    "SELECT concat_ws('|', session_user, current_user, current_setting('search_path'), current_setting('work_mem'), rolconnlimit) FROM pg_roles WHERE rolname = session_user";

            change(primary, changes -> changes.rotate("shop", null, Duration.ZERO, false));
            assertThat(primary.query(primary.variables("shop"), "shop", settings))
                    .isEqualTo("shop_b|shop_owner|\"a, b\", c|7MB|7");

            primary.server.query("ALTER ROLE shop_b IN DATABASE shop RESET ALL");
            change(primary, changes -> changes.rotate("shop", null, Duration.ZERO, false));
            assertThat(primary.query(primary.variables("shop"), "shop", settings))
                    .isEqualTo("shop_a|shop_owner|\"a, b\", c|4MB|7");
        }
    }

    @Test
    void aRefusedRequestCreatesNothing() throws Exception {
        try (var primary = new TestPrimary(root)) {
            primary.create("blog");
            primary.server.query(
                    "CREATE ROLE admin IN ROLE postgres; CREATE ROLE spy IN ROLE pg_read_server_files");
            primary.server.query("CREATE DATABASE legacy");
            primary.statements.clear();
            Map.of(
                            "postgres", "is a superuser",
                            "replicator", "is a replication role",
                            "admin", "is a member of postgres",
                            "spy", "is a member of pg_read_server_files",
                            "pg_new", "is reserved",
                            "blog_owner", "shares its privileges with the database blog",
                            "blog_ro_a", "shares its privileges with the database blog")
                    .forEach((owner, reason) ->
                            assertThatThrownBy(() ->
                                            primary.create(
                                                    new DatabaseRequest("shop", owner, null, null)))
                                    .hasMessageContaining(reason));
            assertThatThrownBy(() ->
                            primary.create(
                                    new DatabaseRequest(
                                            "shop", null, List.of("pg_trgm", "nope"), null)))
                    .hasMessageContaining("extension: found nope, expected");
            assertThatThrownBy(() -> primary.create("legacy")).hasMessageContaining("--adopt");
            assertThatThrownBy(
                            () -> primary.create(new DatabaseRequest("legacy", null, null, true)))
                    .hasMessageContaining("is a superuser");
            assertThatThrownBy(
                            () -> primary.create(new DatabaseRequest("blog", "other", null, null)))
                    .hasMessageContaining("belongs to blog_owner");
            assertThat(primary.statements).isEmpty();
        }
    }

    @Test
    void creatingAndDroppingCanBeRepeatedAfterACrashBeforeEachStatement() throws Exception {
        try (var primary = new TestPrimary(root)) {
            Map<String, String> other = primary.create("other");
            String rolesBefore = primary.server.query(OWN_ROLES);
            var request = new DatabaseRequest("shop", null, List.of("pg_trgm"), null);
            int crashes = 0;
            for (boolean hasCrashed = true; hasCrashed; crashes++) {
                hasCrashed = crashes(primary, crashes, () -> primary.create(request));
                assertThatThrownBy(() -> primary.query(other, "shop", "SELECT 1"))
                        .isInstanceOf(SQLException.class);
                Map<String, String> shop = primary.create(request);
                primary.query(shop, "shop", "CREATE TABLE t AS SELECT similarity('a', 'a')");
                assertThat(primary.server.query(OWN_ROLES))
                        .isEqualTo(rolesBefore + " shop_a shop_owner shop_reader shop_ro_a");

                if (crashes(primary, crashes, () -> drop(primary, "shop", Duration.ZERO))) {
                    hasCrashed = true;
                    assertThat(drop(primary, "shop", Duration.ZERO)).isNull();
                }
                assertThat(exists(primary, "shop")).isFalse();
                assertThat(primary.server.query(OWN_ROLES)).isEqualTo(rolesBefore);
            }
            assertThat(crashes).isGreaterThan(20);
        }
    }

    private static boolean crashes(TestPrimary primary, int statements, Runnable work) {
        primary.statementsLeft = statements;
        try {
            work.run();
            return false;
        } catch (TestPrimary.SimulatedCrash _) {
            return true;
        } finally {
            primary.statementsLeft = Integer.MAX_VALUE;
        }
    }

    @Test
    void thePreviousLoginWorksUntilTheRotationIsFinished() throws Exception {
        try (var primary = new TestPrimary(root)) {
            primary.create("shop");
            Map<String, String> first = primary.attach("shop", "web", false);
            primary.query(first, "shop", "CREATE TABLE t ()");
            try (Connection open = primary.login(first, "shop")) {
                change(
                        primary,
                        changes -> changes.rotate("shop", null, Duration.ofHours(1), false));
                assertThat(
                                primary.change(session ->
                                                new DatabaseReader(session).show("shop", "db1"))
                                        .logins())
                        .filteredOn(login -> !login.clients().isEmpty())
                        .map(login -> login.role() + " " + login.state())
                        .containsExactly("shop_web_a previous");
                assertThat(primary.query(first, "shop", "SELECT session_user"))
                        .isEqualTo("shop_web_a");
                assertThatThrownBy(() ->
                                change(
                                        primary,
                                        it -> it.rotate("shop", "web", Duration.ZERO, false)))
                        .hasMessageContaining("shop_web_a is valid until");

                change(primary, changes -> changes.finishRotation("shop", null));
                assertThat(open.isValid(10)).isTrue();
            }
            assertThatThrownBy(() -> primary.query(first, "shop", "SELECT 1"))
                    .hasMessageContaining("authentication failed");
            Map<String, String> second = primary.variablesOf("web");
            assertThat(second).containsEntry("DB_USER", "shop_web_b");
            primary.query(second, "shop", "DROP TABLE t");

            Map<String, String> own = primary.variables("shop");
            change(primary, changes -> changes.rotate("shop", "web", Duration.ofHours(1), false));
            assertThat(primary.variables("shop")).isEqualTo(own);
            assertThat(primary.query(primary.variablesOf("web"), "shop", "SELECT session_user"))
                    .isEqualTo("shop_web_a");
            assertThatThrownBy(() -> primary.query(first, "shop", "SELECT 1"))
                    .hasMessageContaining("authentication failed");
        }
    }

    @Test
    void anAdoptedDatabaseKeepsItsOwnerAndItsPassword() throws Exception {
        try (var primary = new TestPrimary(root)) {
            String owner = "\"it's \"\"ä\"\" \\\"";
            primary.server.query(
                    "CREATE ROLE %s LOGIN PASSWORD 'kept'; CREATE ROLE legacy_a".formatted(owner));
            primary.server.query("CREATE DATABASE legacy OWNER " + owner);
            Map<String, String> former = Map.of("DB_USER", "it's \"ä\" \\", "DB_PASSWORD", "kept");
            primary.query(
                    former, "legacy", "CREATE SCHEMA \"a b\"; CREATE TABLE \"a b\".t AS SELECT 7");

            Map<String, String> adopted =
                    primary.create(new DatabaseRequest("legacy", null, null, true));

            assertThat(adopted).containsEntry("DB_USER", "legacy_2_a");
            assertThat(primary.query(adopted, "legacy", "SELECT current_user"))
                    .isEqualTo(former.get("DB_USER"));
            assertThat(
                            primary.query(
                                    primary.attach("legacy", "report", true),
                                    "legacy",
                                    "TABLE \"a b\".t"))
                    .isEqualTo("7");
            assertThat(primary.query(former, "legacy", "TABLE \"a b\".t")).isEqualTo("7");

            change(primary, changes -> changes.detach("legacy", "report", null, null));
            assertThat(drop(primary, "legacy", Duration.ZERO)).isNull();
            assertThat(primary.query(former, "postgres", "SELECT 1")).isEqualTo("1");
        }
    }

    @Test
    void aDropWaitsForTheApplicationsTheBackupAndTheDelay() throws Exception {
        try (var primary = new TestPrimary(root)) {
            var term = new DatabaseReconciliation();
            Map<String, String> shop = primary.create("shop");
            primary.server.query("ALTER DATABASE shop CONNECTION LIMIT 17");
            primary.attach("shop", "web", false);
            assertThatThrownBy(() -> drop(primary, "shop", Duration.ZERO))
                    .hasMessageContaining("attached");
            change(primary, changes -> changes.detach("shop", "web", null, null));

            assertThat(drop(primary, "shop", PendingDrop.DEFAULT_DELAY)).isNotNull();
            assertThatThrownBy(() -> primary.query(shop, "shop", "SELECT 1"))
                    .hasMessageContaining("too many connections for database");
            assertThatThrownBy(() -> primary.create("shop")).hasMessageContaining("undrop");
            var _ =
                    primary.change(session -> {
                        new DatabaseRemover(session).enable("shop");
                        return true;
                    });
            assertThat(
                            primary.query(
                                    shop,
                                    "shop",
                                    "SELECT datconnlimit FROM pg_database WHERE datname = 'shop'"))
                    .isEqualTo("17");

            primary.backup = new BackupProgress.Failed("The repository is full.");
            assertThat(drop(primary, "shop", PendingDrop.DEFAULT_DELAY)).isNotNull();
            assertThat(term.run(primary, primary).problems().get("shop")).contains("is full");
            primary.clockOffset = Duration.ofHours(25);
            primary.backup = new BackupProgress.Running();
            assertThat(term.run(primary, primary).problems()).isEmpty();
            assertThat(exists(primary, "shop")).as("the backup is still missing").isTrue();

            // A restore has brought the overdue database back.
            primary.backup = new BackupProgress.Complete();
            term = new DatabaseReconciliation();
            var _ = term.run(primary, primary);
            assertThat(exists(primary, "shop")).isTrue();
            primary.clockOffset = Duration.ofHours(50);
            var _ = term.run(primary, primary);
            assertThat(exists(primary, "shop")).isFalse();
            assertThat(primary.server.query(OWN_ROLES)).isEmpty();
        }
    }

    @Test
    void aDedicatedDatabaseIsLeftToTheHostUnlessItsClusterMustStay() throws Exception {
        try (var primary = new TestPrimary(root)) {
            var term = new DatabaseReconciliation();
            primary.identity = new CatalogSite("shop", true);
            primary.create("shop");
            var _ =
                    primary.change(session -> {
                        new DatabaseCreator(session).dedicate(session.catalog().get("shop"));
                        return true;
                    });
            assertThatThrownBy(() -> drop(primary, "shop", PendingDrop.DEFAULT_DELAY))
                    .hasMessageContaining("no backup repository");
            primary.backup = new BackupProgress.Complete();
            assertThat(drop(primary, "shop", PendingDrop.DEFAULT_DELAY)).isNotNull();
            var _ = term.run(primary, primary);
            assertThatThrownBy(() -> permit(primary, "op"))
                    .hasMessageContaining("canceled or postponed");

            primary.clockOffset = Duration.ofHours(25);
            var _ = term.run(primary, primary);
            assertThat(exists(primary, "shop")).as("the final backup must contain it").isTrue();
            permit(primary, "op");
            assertThatThrownBy(() ->
                            primary.change(session -> {
                                new DatabaseRemover(session).enable("shop");
                                return true;
                            }))
                    .hasMessageContaining("is destroying the cluster");
            permit(primary, null);

            primary.server.query("CREATE DATABASE other");
            assertThatThrownBy(() -> permit(primary, "op"))
                    .hasMessageContaining("another database");
            var _ = term.run(primary, primary);
            var _ = term.run(primary, primary);
            assertThat(exists(primary, "shop")).isFalse();
        }
    }

    private static void permit(TestPrimary primary, @Nullable String operation) {
        var _ =
                primary.change(session -> {
                    new DatabaseRemover(session).permitRemoval("shop", operation);
                    return true;
                });
    }

    @Test
    void aDedicatedClusterClaimsTheAttachmentsOfAnEarlierRelease() throws Exception {
        try (var primary = new TestPrimary(root)) {
            primary.create("shop");
            Map<String, String> web = primary.attach("shop", "web", false);
            primary.identity = new CatalogSite("shop", true);
            change(primary, CredentialChanges::claimUnmarked);
            assertThat(primary.variablesOf("web")).isEqualTo(web);
        }
    }

    @Test
    void aCopyOfTheCatalogHasNoAttachmentsUntilTheyAreTransferred() throws Exception {
        try (var primary = new TestPrimary(root)) {
            primary.create("shop");
            Map<String, String> web = primary.attach("shop", "web", false);
            primary.identity = new CatalogSite("copy", true);
            assertThatThrownBy(() -> primary.variablesOf("web"))
                    .hasMessageContaining("attached to no database");
            var _ =
                    primary.change(session -> {
                        new CatalogTransfer(session)
                                .apply(
                                        new CatalogTransfer.TransferRequest(
                                                "main", true, "copy", false));
                        return true;
                    });
            assertThat(primary.variablesOf("web")).isEqualTo(web);
        }
    }

    @Test
    void aDatabaseThatHasReplacedADisabledOneIsNotDropped() throws Exception {
        try (var primary = new TestPrimary(root)) {
            var term = new DatabaseReconciliation();
            assertThat(term.run(primary, primary).next()).as("the feature is unused").isNull();
            primary.create("shop");
            assertThat(drop(primary, "shop", PendingDrop.DEFAULT_DELAY)).isNotNull();
            primary.server.query("DROP DATABASE shop");
            primary.server.query("CREATE DATABASE shop");

            primary.clockOffset = Duration.ofHours(25);
            var _ = term.run(primary, primary);

            assertThat(exists(primary, "shop")).isTrue();
            assertThat(primary.events.getLast()).startsWith("database_enabled");
        }
    }

    @Test
    void anOwnerThatHasFoundAnotherUseSurvivesTheDrop() throws Exception {
        try (var primary = new TestPrimary(root)) {
            primary.create(new DatabaseRequest("shop", "keeper", null, null));
            primary.server.query("ALTER ROLE keeper LOGIN PASSWORD 'kept'");
            primary.server.query("CREATE DATABASE other OWNER keeper");

            assertThat(drop(primary, "shop", Duration.ZERO)).isNull();

            assertThat(
                            primary.query(
                                    Map.of("DB_USER", "keeper", "DB_PASSWORD", "kept"),
                                    "other",
                                    "SELECT 1"))
                    .isEqualTo("1");
        }
    }

    @Test
    void declaredDatabasesAreCreatedAndNeverDropped() throws Exception {
        try (var primary = new TestPrimary(root)) {
            var term = new DatabaseReconciliation();
            primary.declared =
                    List.of(
                            new DatabaseRequest("broken", null, List.of("nope"), true),
                            new DatabaseRequest("shop", "keeper", List.of("pg_trgm"), true));
            assertThat(term.run(primary, primary).problems()).containsOnlyKeys("broken");
            Map<String, String> shop = primary.variables("shop");
            assertThatThrownBy(() -> drop(primary, "shop", Duration.ZERO))
                    .hasMessageContaining("tamada.databases");

            primary.server.query("DROP DATABASE shop");
            var _ = term.run(primary, primary);
            primary.query(
                    shop,
                    "shop",
                    "CREATE EXTENSION citext; ALTER DATABASE shop SET work_mem = '7MB'");

            primary.declared = List.of(new DatabaseRequest("shop", null, List.of("hstore"), true));
            assertThat(new DatabaseReconciliation().run(primary, primary).problems()).isEmpty();
            primary.declared = List.of();
            var _ = term.run(primary, primary);
            assertThat(
                            primary.query(
                                    shop,
                                    "shop",
                                    "SELECT string_agg(extname, ' ' ORDER BY extname) || ' ' || current_setting('work_mem') FROM pg_extension"))
                    .isEqualTo("citext hstore pg_trgm plpgsql 7MB");
        }
    }

    @Test
    void passwordsSurviveTheLossOfEtcdIfTheClusterSecretIsKnown() throws Exception {
        try (var primary = new TestPrimary(root)) {
            Map<String, String> shop = primary.create("shop");
            primary.clusterSecret = "second";
            var _ =
                    primary.change(session -> {
                        session.cipher().refreshCopies();
                        return true;
                    });
            primary.secrets.clear();
            assertThat(primary.variables("shop")).isEqualTo(shop);

            primary.secrets.clear();
            primary.clusterSecret = "unrelated";
            assertThatThrownBy(() -> primary.variables("shop"))
                    .hasMessageContaining("tamada db rotate shop");
            change(primary, changes -> changes.rotate("shop", null, Duration.ofHours(1), false));
            assertThat(primary.query(primary.variables("shop"), "shop", "SELECT session_user"))
                    .isEqualTo("shop_b");
            assertThat(primary.query(shop, "shop", "SELECT session_user")).isEqualTo("shop_a");
        }
    }
}
