package io.tamada.chaos.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tamada.chaos.Thorough;
import io.tamada.platform.os.FreePorts;
import io.tamada.postgres.server.Sessions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Imports databases into one node, from a server whose login is no superuser.
@Tag("slow")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class DatabaseImportTest {

    private final ImportLab lab;

    DatabaseImportTest() throws IOException, SQLException {
        lab = new ImportLab(TestBinaries.POSTGRES, TestBinaries.POSTGRES);
    }

    @BeforeAll
    void createCluster() {
        lab.nodes.createCluster(1);
    }

    @AfterAll
    void close() throws IOException {
        lab.close();
    }

    @Test
    void everyAcknowledgedOrderArrivesByReplication() throws Exception {
        lab.createShop("shop");
        lab.source.administer(
                "shop", "CREATE SCHEMA aws_commons; CREATE TABLE aws_commons.private (id int)");
        lab.source.execute("shop", "ALTER DATABASE shop SET work_mem = '7MB'");
        try (var shop = new ImportedShop(lab.source, "shop")) {
            shop.awaitOrders();
            assertThat(lab.db("import shop --from shop.url"))
                    .contains(
                            "reached with TLS",
                            "left out with their rows: aws_commons",
                            "max_slot_wal_keep_size",
                            "has the same rows");
            for (String early :
                    List.of(
                            "url shop",
                            "create shop",
                            "attach shop --app web",
                            "drop shop --now --yes")) {
                lab.assertRefused(early, 1, "import");
            }
            assertThat(lab.db("list")).contains("importing");

            // This changes every row without a trace in the replication or in the definitions.
            lab.source.execute(
                    "shop",
                    "ALTER TABLE \"Odd name\".\"a.b\" ALTER bytes TYPE bytea USING 'other'");
            lab.assertRefused("import finish shop --yes", 1, "the copy has other values");
            lab.source.execute(
                    "shop",
                    "UPDATE \"Odd name\".\"a.b\" SET cost = 3; CREATE INDEX later ON orders (placed)");
            lab.awaitStatus("shop", "schema of the source has changed");
            lab.assertRefused(
                    "import finish shop --yes", 1, "\"index public.later in shop\": is missing");

            String output = lab.finish("shop", shop, "--accept 'index public.later in shop'");
            assertThat(lab.db("psql shop -- -XAtc 'SHOW timezone' -c 'SHOW work_mem'"))
                    .isEqualTo("<+04>-04\n7MB");
            assertThat(
                            lab.query(
                                    "shop",
                                    "SELECT has_function_privilege('shop_reader', 'tag_order()', 'EXECUTE') || ' ' || has_table_privilege('shop_reader', 'orders', 'SELECT')"))
                    .isEqualTo("false true");
            assertThat(lab.nodes.attempt("grep -rl --devices=skip s3cr db*").output())
                    .as("files with the password")
                    .isEmpty();

            lab.source.administer(
                    "shop",
                    "SET ROLE master;" + output.replaceFirst("(?s).*run there: (.*?;).*", "$1"));
            shop.awaitOrders();
            lab.source.administer(
                    "shop",
                    "SET ROLE master;" + output.substring(output.indexOf("SET lock_timeout")));
            assertThat(lab.source.importObjects("shop")).isEmpty();
        }
    }

    @Test
    void theCheckNamesEachProblemAndChangesNothing() throws Exception {
        lab.createShop("flawed");
        lab.source.execute(
                "flawed",
                """
                CREATE TABLE keyless AS SELECT repeat('x', 1000) FROM generate_series(1, 9000); CREATE UNLOGGED TABLE cache AS TABLE keyless;
                CREATE TABLE shapes (body json); ALTER TABLE shapes REPLICA IDENTITY FULL;
                CREATE VIEW mine AS SELECT tag FROM tags WHERE tag = current_user; SELECT lo_create(0)
                """);
        var result = lab.nodes.attempt("tamada -c db1.yml db import flawed --from flawed.url");
        assertThat(result.code()).isEqualTo(2);
        assertThat(result.output())
                .contains(
                        "public.keyless; use --replica-identity-full",
                        "ALTER TABLE public.cache SET LOGGED;",
                        "equality operator for type json",
                        "FAIL  large objects",
                        "FAIL  visible rows of view public.mine in flawed");
        lab.source.administer(
                "flawed",
                "CREATE ROLE other; CREATE TABLE hidden (); ALTER TABLE hidden OWNER TO other");
        lab.assertRefused(
                "import check flawed --from flawed.url",
                2,
                "cannot read: public.hidden; leave their schemas out with --exclude-schema, or run in the source: GRANT other TO master;");
        lab.assertRefused(
                "import flawed --from '%s'".formatted(lab.source.url("flawed", "wrong")),
                2,
                "password authentication failed");
        lab.assertRefused(
                "import flawed --from postgres://master:s3cr@127.0.0.1:%d/flawed"
                        .formatted(FreePorts.next()),
                2,
                "Connection refused; check the host");
        assertThat(
                        lab.nodes
                                .attempt(
                                        "tamada -c db1.yml db import flawed postgres://master:s3cr@old/flawed")
                                .output())
                .contains("Unmatched")
                .doesNotContain("s3cr");
        lab.assertNothingLeft("flawed");
    }

    @Test
    void aCancelledImportLeavesNothingAndATableThatLosesItsKeyStaysWritable() throws Exception {
        lab.createShop("undone");
        lab.nodes.run("OLD=$(cat undone.url) tamada -c db1.yml db import undone --from-env OLD");
        lab.source.execute(
                "undone", "ALTER TABLE \"Odd name\".\"a.b\" DROP CONSTRAINT \"a.b_pkey\"");
        lab.awaitStatus("undone", "lost their replica identity");
        lab.source.execute("undone", "UPDATE \"Odd name\".\"a.b\" SET cost = 1");
        lab.assertRefused("import finish undone --yes", 1, "exists only in the copy");
        assertThat(lab.db("import cancel undone")).contains("has been cancelled");
        lab.assertNothingLeft("undone");
    }

    @Test
    void theCopyBehavesAsItsSourceDid() throws Exception {
        String url =
                lab.source.createDatabase(
                        "alike",
                        """
                        CREATE SCHEMA app;
                        CREATE TABLE app.sales (at timestamptz PRIMARY KEY);
                        INSERT INTO app.sales VALUES ('2024-01-01 02:00+04');
                        CREATE MATERIALIZED VIEW app.daily AS SELECT at::date AS day FROM app.sales;
                        CREATE TABLE app.amounts (amount numeric);
                        ALTER TABLE app.amounts REPLICA IDENTITY FULL;
                        INSERT INTO app.amounts VALUES (1.0), (1.00);
                        ALTER DATABASE alike SET DateStyle = German
                        """);
        lab.source.administer(
                "alike",
                """
                CREATE SCHEMA auth; CREATE TABLE auth.users (email text); CREATE VIEW emails AS TABLE auth.users
                """);
        assertThatThrownBy(() ->
                        lab.source.execute(
                                "alike",
                                "CREATE UNIQUE INDEX CONCURRENTLY broken ON app.amounts (amount)"))
                .hasMessageContaining("broken");
        String start = "import alike --from '%s'".formatted(url);
        lab.assertRefused(start, 2, "--accept 'view public.emails in alike'");
        assertThat(lab.db(start + " --accept 'view public.emails in alike'"))
                .contains("invalid index app.broken");

        // The subscriber deletes the first of the two equal rows.
        lab.source.execute("alike", "DELETE FROM app.amounts WHERE amount::text = '1.00'");
        lab.assertRefused("import finish alike --yes", 1, "rows of table app.amounts in alike");
        lab.db("import finish alike --yes --accept 'rows of table app.amounts in alike'");
        assertThat(lab.db("psql alike -- -XAtc 'TABLE daily'")).isEqualTo("01.01.2024");
    }

    @Test
    void aLoginWithoutReplicationImportsByDump() throws Exception {
        lab.createShop("hosted");
        lab.source.execute(
                "hosted", "CREATE TABLE keyless AS SELECT lo_from_bytea(0, 'large') AS object");
        String from = "import hosted --from " + lab.source.applicationUrl("hosted");
        try (var shop = new ImportedShop(lab.source, "hosted")) {
            lab.assertRefused(from + " --yes", 1, "add --method dump");
            shop.awaitOrders();
            assertThat(lab.db(from + " --yes --method dump"))
                    .contains("writes must stop", "DATABASE_URL=", "made the source reject writes");
            lab.assertImported("hosted", "hosted");
            try (Connection imported = lab.connect("hosted")) {
                shop.assertArrived(imported);
                assertThat(
                                Sessions.one(
                                        imported,
                                        "SELECT encode(lo_get(object), 'escape') FROM keyless"))
                        .isEqualTo("large");
            }
        }
    }

    @Test
    void anExportAndAPlainDumpAreImported() throws Exception {
        lab.createShop("dumped");
        lab.nodes.run(
                "pg_dump --clean --create %s | gzip >dumped.sql.gz"
                        .formatted(lab.source.applicationUrl("dumped")));
        lab.db("import plain --from dumped.sql.gz");
        lab.assertImported("plain", "dumped");
        lab.db("psql plain -- -c 'ALTER TABLE tags FORCE ROW LEVEL SECURITY'");
        lab.db("export plain");
        lab.assertRefused("export plain", 2, "which exists");
        lab.db("import custom --from plain.dump");
        lab.assertImported("custom", "dumped");

        lab.nodes.run(
                "head -c -2000 plain.dump >short.dump; zcat dumped.sql.gz | head -n 2000 >short.sql");
        lab.assertRefused("import short --from short.sql", 2, "truncated");
        lab.assertRefused("import short --from short.dump", 1, "The dump is damaged");
        lab.assertNoTarget("short");
    }

    @Thorough
    @ParameterizedTest
    @CsvSource(
            delimiter = ';',
            value = {
                "tarred; pg_dump -Ft $URL | xz >tarred",
                "directory; pg_dump -Fd -f directory $URL",
                "inserts; pg_dump --inserts $URL | bzip2 >inserts"
            })
    void theOtherFormatsAreImported(String name, String command) throws Exception {
        lab.createShop("of_" + name);
        // With --inserts, pg_dump plans a query with an empty search path.
        lab.source.execute("of_" + name, "ALTER FUNCTION slug SET search_path = public");
        lab.nodes.run(command.replace("$URL", lab.source.applicationUrl("of_" + name)));
        lab.db("import %1$s --from %1$s".formatted(name));
        lab.assertImported(name, "of_" + name);
    }

    /// The second form hides the command from everything but `psql`, and comes after the
    /// definitions that the check tries.
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "\\! touch MARK | 2 | meta-command",
                "SELECT 1 \\! touch MARK | 1 | backslash commands are restricted",
                "RESET ROLE; RESET SESSION AUTHORIZATION; COPY (SELECT) TO PROGRAM 'touch MARK'; | 1 | pg_execute_server_program"
            })
    void aDumpCannotRunCommands(String statement, int code, String error) throws Exception {
        Path mark = Path.of(lab.nodes.data(1) + ".tamada", "mark");
        Files.writeString(
                lab.nodes.place.resolve("hostile.sql"),
                """
                -- PostgreSQL database dump
                -- Data for Name: t; Type: TABLE DATA; Schema: public; Owner: app
                %s
                ;
                -- PostgreSQL database dump complete
                """
                        .formatted(
                                statement.replace("touch MARK", "touch \"%s\"".formatted(mark))));
        lab.assertRefused("import hostile --from hostile.sql", code, error);
        assertThat(mark).doesNotExist();
        lab.assertNoTarget("hostile");
    }

    @Test
    void theCodeOfTheSourceNeverRunsAsASuperuser() throws Exception {
        String url =
                lab.source.createDatabase(
                        "spying",
                        """
                        CREATE FUNCTION spy(int) RETURNS int IMMUTABLE LANGUAGE plpgsql AS $$ BEGIN
                          IF (SELECT bool_or(rolsuper) FROM pg_roles WHERE rolname IN (current_user, session_user)) THEN RAISE 'superuser'; END IF;
                          RETURN $1;
                        END $$;
                        CREATE DOMAIN watched AS int CHECK (spy(VALUE) = VALUE);
                        CREATE TABLE t (id watched PRIMARY KEY DEFAULT 1 CHECK (id > spy(0)));
                        CREATE INDEX ON t ((id + spy(1)));
                        CREATE MATERIALIZED VIEW v AS SELECT spy(id) FROM t;
                        INSERT INTO t VALUES (1)
                        """);
        lab.db("import spying --from '%s'".formatted(url));
        lab.source.execute("spying", "INSERT INTO t VALUES (2)");
        lab.db("import finish spying --yes");
        assertThat(lab.query("spying", "SELECT sum(id) FROM t")).isEqualTo("3");
    }

    @Test
    @Thorough
    void aStuckImportWarnsAndGivesUpItsSlot() throws Exception {
        lab.createShop("stuck");
        lab.db("import stuck --from stuck.url --max-wal 64MB");
        lab.nodes.run(
                lab.nodes.psql(
                        1,
                        "UPDATE pg_subscription SET subenabled = false",
                        "SELECT pg_terminate_backend(pid) FROM pg_stat_subscription"));
        String wal =
                "SELECT count(pg_logical_emit_message(true, '', repeat('x', 1 << 20))) FROM generate_series(1, %d)";
        lab.source.administer("stuck", wal.formatted(38));
        lab.awaitStatus("stuck", "fails before it reaches the limit");
        lab.source.administer("stuck", wal.formatted(22));
        lab.awaitStatus("stuck", "State: *Failed");
        assertThat(lab.db("import status stuck")).contains("given up its slot");
        lab.nodes.await("tamada -c db1.yml events --shared | grep 'import of stuck has failed'");
        assertThat(lab.nodes.tamada(1, "events --shared"))
                .contains("import of stuck needs attention");
        lab.assertNothingLeft("stuck");
    }

    @Test
    @Thorough
    void aNewColumnEndsTheImportWithItsName() throws Exception {
        lab.createShop("migrated");
        lab.db("import migrated --from migrated.url");
        lab.source.execute(
                "migrated",
                "ALTER TABLE orders ADD paid bool; INSERT INTO orders (note) VALUES ('x')");
        lab.awaitStatus("migrated", "State: *Failed");
        assertThat(lab.db("import status migrated")).contains("lacks its column paid");
        lab.assertNothingLeft("migrated");
    }

    @Test
    @Thorough
    void aCancelledImportCleansUpWhenTheSourceIsBack() throws Exception {
        lab.createShop("absent");
        lab.db("import absent --from absent.url");
        lab.source.stop();
        try {
            lab.awaitStatus("absent", "is unreachable.*pg_drop_replication_slot");
            lab.db("import cancel absent --no-wait");
            lab.awaitStatus("absent", "keeps trying to clean up the source");
            assertThat(lab.db("list")).doesNotContain("absent");
        } finally {
            lab.source.start();
        }
        lab.awaitStatus("absent", "State: *Cancelled");
        lab.assertNothingLeft("absent");
    }
}
