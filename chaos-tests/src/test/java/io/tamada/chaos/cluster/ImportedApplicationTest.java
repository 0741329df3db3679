package io.tamada.chaos.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tamada.command.ShellWord;
import io.tamada.platform.os.FreePorts;
import io.tamada.postgres.server.Sessions;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/// An application sees in its imported database what it has seen in the source, and the source
/// keeps working.
@Tag("slow")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ImportedApplicationTest {

    private static final String TENANTS =
            """
            CREATE TABLE product (id int PRIMARY KEY);
            CREATE TABLE invoice (id int PRIMARY KEY, tenant text, secret text);
            INSERT INTO product VALUES (1), (2);
            INSERT INTO invoice VALUES (1, 'a'), (2, 'b'), (3, 'c');
            GRANT ALL ON product, invoice TO web;
            ALTER TABLE product ENABLE ROW LEVEL SECURITY, FORCE ROW LEVEL SECURITY;
            ALTER TABLE invoice ENABLE ROW LEVEL SECURITY;
            CREATE POLICY shown ON product TO web USING (true);
            CREATE POLICY shown ON invoice USING (true);
            CREATE POLICY own ON invoice AS RESTRICTIVE TO web USING (tenant = current_setting('shop.tenant'));
            """;

    private static final String SEEN =
            "SELECT (SELECT count(*) FROM product) || ' ' || count(*) FROM invoice";

    private final ImportLab lab;

    ImportedApplicationTest() throws IOException, SQLException {
        lab =
                new ImportLab(
                        TestBinaries.POSTGRES,
                        TestBinaries.POSTGRES,
                        "datestyle = 'iso, dmy'",
                        "default_text_search_config = 'pg_catalog.german'",
                        "shop.tenant = 'a'");
    }

    @BeforeAll
    void createCluster() throws SQLException {
        lab.nodes.createCluster(1);
        lab.source.administer(
                "postgres",
                "CREATE ROLE web LOGIN; CREATE ROLE analyst LOGIN; ALTER ROLE master BYPASSRLS");
    }

    @AfterAll
    void close() throws IOException {
        lab.close();
    }

    private String psql(String database, String sql) {
        return lab.db("psql %s -- -XAtc %s".formatted(database, ShellWord.of(sql)));
    }

    /// Exports a database, and runs the commands that the export prints.
    private void restoreExport(String database, String url) {
        lab.db("export " + database)
                .lines()
                .filter(it -> it.startsWith("  "))
                .forEach(it -> lab.nodes.run("TARGET_URL=%s; %s".formatted(ShellWord.of(url), it)));
    }

    @Test
    void theLoginsGetTheSettingsThePoliciesAndThePrivilegesOfTheirRoles() throws Exception {
        String url =
                lab.source.createDatabase(
                        "tenants",
                        TENANTS
                                + """
                                GRANT SELECT (id, tenant) ON invoice TO analyst;
                                CREATE POLICY few ON invoice AS RESTRICTIVE TO analyst USING (id > 1);
                                CREATE VIEW totals AS SELECT count(*) FROM invoice
                                """);
        lab.source.administer(
                "tenants",
                "ALTER ROLE web IN DATABASE tenants SET intervalstyle = iso_8601; ALTER ROLE master IN DATABASE tenants SET bytea_output = 'escape'");
        String start = "import tenants --from '%s'".formatted(url);
        lab.assertRefused(start, 2, "--accept 'setting bytea_output in tenants'");
        start += " --accept 'setting bytea_output in tenants'";
        lab.assertRefused(start, 2, "the view public.totals sees all rows in the source");
        lab.source.execute("tenants", "DROP VIEW totals");
        lab.assertRefused(start + " --app-role app", 2, "FAIL  role web in tenants");
        lab.assertRefused(start + " --app-role nobody", 2, "has no role nobody");
        assertThat(lab.db(start))
                .contains("stand for web", "stand for analyst", "FORCE ROW LEVEL SECURITY", "JDBC");

        lab.source.administer(
                "tenants",
                "ALTER DATABASE tenants SET transform_null_equals = on; ALTER POLICY own ON invoice TO analyst");
        lab.assertRefused(
                "import finish tenants --yes",
                1,
                "\"setting transform_null_equals in tenants\": is 'on'");
        String finish =
                "import finish tenants --yes --accept 'setting transform_null_equals in tenants'";
        lab.assertRefused(finish, 1, "visible rows of table public.invoice in tenants");
        lab.source.execute("tenants", "ALTER POLICY own ON invoice TO web");
        String variables = lab.db(finish);

        assertThat(psql("tenants", SEEN)).isEqualTo("2 1");
        assertThat(
                        psql(
                                "tenants",
                                "SELECT '03.04.2027'::date, plainto_tsquery('Rechnungen'), interval '1 day', 'a'::bytea"))
                .isEqualTo("2027-04-03|'rechnung'|P1D|\\x61");
        String reader =
                "psql -XAt %s -c "
                        .formatted(
                                variables.replaceFirst(
                                        "(?s).*DATABASE_READ\\w*_URL=('.*?').*", "$1"));
        assertThat(lab.nodes.run(reader + "'SELECT sum(id) FROM invoice'").lastLine())
                .isEqualTo("5");
        assertThat(lab.nodes.attempt(reader + "'SELECT secret FROM invoice'").output())
                .contains("permission denied");

        // The printed commands restore the export on a server that has none of our roles.
        lab.source.administer("postgres", "CREATE DATABASE returned");
        restoreExport(
                "tenants",
                "postgresql://rdsadmin@127.0.0.1:%d/returned".formatted(lab.source.port));
        assertThat(lab.source.administer("returned", "SELECT count(*) FROM pg_policy"))
                .isEqualTo("4");
        assertThat(lab.source.administer("returned", "SHOW IntervalStyle")).isEqualTo("iso_8601");
        assertThat(lab.nodes.run("pg_restore --file=- tenants.dump").output())
                .contains("CREATE TABLE")
                .doesNotContain("OWNER TO");
        assertThat(lab.db("import check again --from tenants.dump"))
                .contains("stand for tenants_owner", "stand for tenants_reader");
    }

    @Test
    void theCheckFindsWhatOtherRolesWouldSeeDifferently() throws Exception {
        String url =
                lab.source.createDatabase(
                        "switched",
                        """
                        CREATE TABLE note (id int PRIMARY KEY, tenant text CHECK (tenant <> current_setting('shop.closed', true)));
                        CREATE TABLE sale (id int PRIMARY KEY);
                        INSERT INTO note VALUES (1, 'a'), (2, 'b');
                        ALTER TABLE note ENABLE ROW LEVEL SECURITY;
                        ALTER TABLE sale ENABLE ROW LEVEL SECURITY, FORCE ROW LEVEL SECURITY;
                        CREATE POLICY few ON sale USING (id > 1);
                        CREATE MATERIALIZED VIEW sales AS TABLE sale;
                        CREATE FUNCTION highest() RETURNS int LANGUAGE sql AS 'SELECT max(id) FROM note';
                        CREATE FUNCTION following() RETURNS int LANGUAGE sql SECURITY DEFINER AS 'SELECT highest() + 1';
                        CREATE FUNCTION unnest(text[]) RETURNS SETOF text LANGUAGE plpgsql AS 'BEGIN RAISE ''called''; END'
                        """);
        lab.source.administer(
                "switched",
                """
                CREATE ROLE tenant; CREATE ROLE api LOGIN NOINHERIT IN ROLE tenant; ALTER ROLE api SET role = tenant;
                CREATE SCHEMA AUTHORIZATION analyst; GRANT ALL ON note, sale TO tenant; GRANT SELECT ON note TO analyst;
                CREATE POLICY own ON note TO tenant, analyst USING (tenant = current_setting('shop.tenant'));
                ALTER ROLE analyst IN DATABASE switched SET shop.tenant = 'b'; ALTER ROLE master IN DATABASE switched SET shop.closed = 'a'
                """);
        String start = "db import switched --from '%s'".formatted(url);
        assertThat(lab.nodes.attempt("tamada -c db1.yml " + start).output())
                .contains(
                        "stand for api",
                        "FAIL  setting shop.closed in switched: the login of the import",
                        "FAIL  setting shop.tenant in switched: the definitions read it");
        start +=
                " --accept 'setting shop.closed in switched' --accept 'setting shop.tenant in switched'";
        assertThat(lab.nodes.attempt("tamada -c db1.yml " + start).output())
                .contains(
                        "the function public.following() sees all rows in the source",
                        "the policies restrict the materialized view public.sales");
        lab.source.execute("switched", "DROP FUNCTION following; DROP MATERIALIZED VIEW sales");
        lab.nodes.tamada(1, start + " --method dump --yes");
        assertThat(
                        psql(
                                "switched",
                                "SELECT tenant, current_schema, current_setting('shop.closed', true) FROM note"))
                .isEqualTo("a|public|");
    }

    @Test
    void aFileKeepsItsPoliciesAndTheSettingsOfItsDatabase() throws Exception {
        lab.source.createDatabase(
                "filed",
                TENANTS.replace(
                        "invoice TO web;",
                        "invoice TO web; CREATE POLICY other ON product TO pg_monitor, analyst USING (true);"));
        lab.source.administer(
                "filed",
                "ALTER DATABASE filed SET datestyle = 'SQL, DMY'; ALTER ROLE web IN DATABASE filed SET shop.tenant = 'b'");
        lab.nodes.run(
                "pg_dumpall -h 127.0.0.1 -p %d -U rdsadmin >all.sql".formatted(lab.source.port));
        lab.assertRefused(
                "import copied --from all.sql --source-database absent",
                2,
                "pg_dumpall, and has no database absent");
        lab.assertRefused(
                "import copied --from all.sql --source-database filed",
                2,
                "analyst, web; name it in --app-role");
        lab.db("import copied --from all.sql --source-database filed --app-role web");
        assertThat(
                        psql(
                                "copied",
                                "SELECT tenant, date '2027-04-03', (SELECT count(*) FROM product) FROM invoice"))
                .isEqualTo("b|03/04/2027|2");
        String roles =
                "SELECT string_agg(rolname, ',') FROM pg_roles WHERE rolname IN ('web', 'analyst')";
        assertThat(lab.superuser(roles)).isEqualTo("analyst");
        lab.db("drop copied --now --yes");
        assertThat(lab.superuser(roles)).isEmpty();
    }

    @Test
    void tablesWithoutAKeyMoveAndTheSourceKeepsItsDumpsAndTriggers() throws Exception {
        String url =
                lab.source.createDatabase(
                        "running",
                        """
                        CREATE FUNCTION folded(text) RETURNS text LANGUAGE sql AS 'SELECT lower(btrim($1))';
                        CREATE TABLE account (id int PRIMARY KEY, name text);
                        CREATE UNIQUE INDEX ON account (folded(name));
                        CREATE TABLE small (account int REFERENCES account, body json, twice int GENERATED ALWAYS AS (2 * account) STORED);
                        CREATE FUNCTION rename() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN UPDATE account SET name = name || ''x''; RETURN NEW; END';
                        CREATE TRIGGER rename BEFORE INSERT ON small FOR EACH ROW EXECUTE FUNCTION rename();
                        CREATE UNLOGGED TABLE cache (id int PRIMARY KEY);
                        CREATE TABLE large AS SELECT id, repeat('x', 1000) AS body FROM generate_series(1, 9000) AS id;
                        CREATE TABLE changes (tag text);
                        CREATE FUNCTION note() RETURNS event_trigger LANGUAGE plpgsql AS 'BEGIN INSERT INTO changes VALUES (tg_tag); END';
                        INSERT INTO account VALUES (1, 'Ann')
                        """);
        lab.source.administer(
                "running",
                """
                CREATE SCHEMA auth; CREATE TABLE auth.users (id int PRIMARY KEY); INSERT INTO auth.users VALUES (7);
                CREATE ROLE supabase_auth_admin ROLE app; ALTER SCHEMA auth OWNER TO supabase_auth_admin; ALTER TABLE auth.users OWNER TO supabase_auth_admin;
                ALTER TABLE account ADD login int REFERENCES auth.users;
                CREATE EVENT TRIGGER note ON ddl_command_end EXECUTE FUNCTION note()
                """);
        String start = "import running --from '%s'".formatted(url);
        lab.assertRefused(start, 2, "public.large; use --replica-identity-full");
        lab.assertRefused(start + " --replica-identity-full", 2, "--include-schema auth");
        start += " --replica-identity-full --include-schema auth";
        String identities = "SELECT count(*) FROM pg_class WHERE relreplident = 'f'";
        lab.db(start);
        lab.source.execute("running", "ALTER TABLE large RENAME TO renamed");
        lab.db("import cancel running");
        lab.source.execute("running", "ALTER TABLE renamed RENAME TO large");
        lab.assertNothingLeft("running");
        assertThat(lab.source.administer("running", identities)).isEqualTo("0");

        lab.db(start);
        String dump = "pg_dump -Fc -f nightly.dump " + lab.source.applicationUrl("running");
        lab.nodes.run(dump);
        lab.source.execute(
                "running",
                "INSERT INTO small VALUES (1, '{}'); INSERT INTO cache VALUES (4); DELETE FROM large WHERE id = 1");
        // This lock is that of a running dump, for which the applications must not wait.
        try (Connection reader = lab.source.application("running")) {
            reader.setAutoCommit(false);
            Sessions.one(
                    reader,
                    "SELECT query_to_xml('TABLE ' || oid::regclass, true, true, '') FROM pg_class WHERE relkind = 'r' AND relnamespace::regnamespace::text ~ '^tamada'");
            assertThat(lab.db("import finish running --yes"))
                    .contains("DATABASE_URL=", "delays the cleanup");
        }
        lab.awaitStatus("running", "DROP SCHEMA");
        assertThat(
                        psql(
                                "running",
                                "SELECT name, twice, (TABLE cache), (SELECT count(*) FROM large), (TABLE auth.users) FROM account, small"))
                .isEqualTo("Annx|2|4|8999|7");
        assertThatThrownBy(() -> lab.query("running", "INSERT INTO account VALUES (2, ' annx')"))
                .hasMessageContaining("duplicate");
        assertThat(
                        List.of(
                                lab.query("running", identities),
                                lab.source.administer("running", identities)))
                .containsOnly("0");
        assertThat(
                        lab.source.administer(
                                "running",
                                "SELECT string_agg(relname, ',') FROM pg_class WHERE relnamespace::regnamespace::text ~ '^tamada'"))
                .isEqualTo("block");

        // A backup of the blocked source is not blocked itself.
        lab.source.administer("running", "DROP EVENT TRIGGER note");
        lab.source.administer("postgres", "CREATE DATABASE restored OWNER app");
        lab.source.administer(
                "postgres", "GRANT CREATE ON DATABASE restored TO supabase_auth_admin");
        lab.nodes.run(
                dump
                        + "; pg_restore --exit-on-error nightly.dump -d "
                        + lab.source.applicationUrl("restored"));
        lab.source.execute("restored", "INSERT INTO cache VALUES (5)");
        assertThatThrownBy(() -> lab.source.execute("running", "INSERT INTO cache VALUES (5)"))
                .hasMessageContaining("has been moved");
    }

    @Test
    void aPublishedScriptIsImportedFromAWindowsArchive() throws Exception {
        String script =
                """
                \\set ON_ERROR_STOP on
                /* It's a script /* without */ comments of pg_dump; */
                begin;
                create extension citext; CREATE EXTENSION IF NOT EXISTS "earthdistance" CASCADE;
                COMMENT ON EXTENSION citext IS 'text';
                create schema shop authorization somebody;
                create table letter (name citext primary key, body text);
                alter table letter
                  owner to somebody;
                grant select on letter to nobody;
                insert into letter values ('Ä', 'one
                two');
                """;
        Files.writeString(lab.nodes.place.resolve("open.sql"), script);
        lab.assertRefused("import published --from open.sql", 2, "does not commit it");
        Files.writeString(
                lab.nodes.place.resolve("wrong.sql"),
                script + "commit;\ncreate table t (a absent);");
        lab.assertRefused(
                "import published --from wrong.sql",
                2,
                "--accept 'statement in line 14 in published'");
        Files.writeString(
                lab.nodes.place.resolve("hidden.sql"),
                "CREATE TABLE t (); DO $$ BEGIN CREATE POLICY p ON t TO pg_monitor USING (true); END $$;");
        lab.assertRefused("import published --from hidden.sql", 2, "a policy names pg_monitor");
        try (var zip =
                new ZipOutputStream(Files.newOutputStream(lab.nodes.place.resolve("schema.zip")))) {
            zip.putNextEntry(new ZipEntry("db/schema.sql"));
            zip.write(
                    (script + "commit;\n").replace("\n", "\r\n").getBytes(StandardCharsets.UTF_16));
        }
        assertThat(lab.db("import published --from schema.zip")).contains("UTF-16", "CR LF");
        assertThat(
                        lab.query(
                                "published",
                                "SELECT name || body || to_regnamespace('shop') FROM letter"))
                .isEqualTo("Äone\ntwoshop");

        lab.source.createDatabase("packed", "CREATE TABLE sale AS SELECT 1 AS id");
        lab.nodes.run(
                "pg_dump -Fd -f folder %s; tar czf folder.tar.gz folder"
                        .formatted(lab.source.applicationUrl("packed")));
        lab.db("import packed --from folder.tar.gz");
        assertThat(lab.query("packed", "TABLE sale")).isEqualTo("1");

        lab.source.administer("postgres", "CREATE DATABASE unpacked OWNER app");
        restoreExport("packed", lab.source.applicationUrl("unpacked"));
        assertThat(lab.source.administer("unpacked", "TABLE sale")).isEqualTo("1");
    }

    @Test
    void theExtensionsOfPostgisGetTheSearchPathThatTheyExpect() throws Exception {
        Assumptions.assumeFalse(
                lab.superuser(
                                "SELECT name FROM pg_available_extensions WHERE name = 'postgis_tiger_geocoder'")
                        .isEmpty(),
                "PostGIS is not installed");
        Files.writeString(
                lab.nodes.place.resolve("mapped.sql"),
                "CREATE EXTENSION postgis; CREATE EXTENSION fuzzystrmatch; CREATE EXTENSION postgis_topology; CREATE EXTENSION postgis_tiger_geocoder; CREATE TABLE place (at geometry);");
        lab.db("import mapped --from mapped.sql");
        lab.db("create drawn --extension postgis_topology");
        // Unlike this file, a dump creates the schema tiger_data.
        lab.db("export mapped --to mapped.dump");
        lab.db("import dumped --from mapped.dump");
        for (String database : List.of("mapped", "drawn", "dumped")) {
            assertThat(psql(database, "SELECT current_schema")).isEqualTo("public");
        }
    }

    @Test
    void anExportWhosePoliciesNameOnlyTheReaderDoesNotRestrictTheOwner() throws Exception {
        lab.db("create ledger");
        psql(
                "ledger",
                "CREATE TABLE entry AS SELECT generate_series(1, 3) AS id; ALTER TABLE entry ENABLE ROW LEVEL SECURITY; CREATE POLICY few ON entry TO ledger_reader USING (id = 1)");
        lab.source.administer("postgres", "CREATE DATABASE ledger");
        restoreExport(
                "ledger", "postgresql://rdsadmin@127.0.0.1:%d/ledger".formatted(lab.source.port));
        assertThat(lab.source.administer("ledger", "SELECT roles::text FROM pg_policies"))
                .isEqualTo("{ledger_reader}");

        assertThat(lab.db("import journal --from ledger.dump"))
                .contains("the read-only logins stand for ledger_reader");
        assertThat(psql("journal", "SELECT count(*) FROM entry")).isEqualTo("3");
        assertThat(psql("journal", "SELECT 'journal_reader' = ANY (roles) FROM pg_policies"))
                .isEqualTo("t");
        assertThat(lab.db("import check other --from ledger.dump --app-role ledger_reader"))
                .contains("the logins that write stand for ledger_reader")
                .doesNotContain("the read-only logins stand for");
    }

    @Test
    void aTransactionPoolerIsRefusedBeforeAnySessionChanges() throws Exception {
        lab.source.createDatabase("pooled", "CREATE TABLE sale AS SELECT 1 AS id");
        int port = FreePorts.next();
        Files.writeString(lab.nodes.place.resolve("users.txt"), "\"app\" \"app\"\n");
        Files.writeString(
                lab.nodes.place.resolve("bouncer.ini"),
                """
                [databases]
                pooled = host=127.0.0.1 port=%d
                [pgbouncer]
                listen_addr = 127.0.0.1
                listen_port = %d
                unix_socket_dir =
                auth_type = trust
                auth_file = users.txt
                pool_mode = transaction
                server_tls_sslmode = require
                ignore_startup_parameters = extra_float_digits,options
                """
                        .formatted(lab.source.port, port));
        String url = "postgresql://app:app@127.0.0.1:%d/pooled".formatted(port);
        lab.nodes.start(
                "PATH=$PATH:/usr/sbin; exec pgbouncer $([ $(id -u) = 0 ] && echo --user=postgres) \"$PWD/bouncer.ini\"");
        lab.nodes.await("psql -Xc 'TABLE sale' " + url);
        lab.assertRefused("import check pooled --from " + url, 2, "is a pooler");
        assertThat(
                        lab.nodes
                                .run(
                                        "psql -XAtc \"SELECT id, (SELECT count(*) FROM pg_settings WHERE source = 'session' AND name ~ 'path|timeout') FROM sale\" "
                                                + url)
                                .lastLine())
                .isEqualTo("1|0");
    }
}
