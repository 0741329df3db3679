package io.tamada.chaos.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tamada.chaos.Thorough;
import io.tamada.features.logical.AcceptedDifferences;
import io.tamada.features.logical.CopyCompletion;
import io.tamada.features.logical.CopyProgress;
import io.tamada.features.logical.CopyTools;
import io.tamada.features.logical.DatabasePair;
import io.tamada.features.logical.DdlBlock;
import io.tamada.features.logical.DefinitionComparison;
import io.tamada.features.logical.RoleCopy;
import io.tamada.features.logical.RowComparison;
import io.tamada.features.logical.RowReplication;
import io.tamada.features.logical.SchemaCopy;
import io.tamada.postgres.sql.SqlSession;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Copies a database whose code notices when it runs with more rights than its owner has.
@Tag("slow")
@Timeout(value = 3, unit = TimeUnit.MINUTES)
class CopyPrivilegesTest {

    /// A restore builds this index before it grants the privilege on the schema of the type.
    private static final String FOREIGN_TYPE =
            """
            CREATE TABLE watch.visitor (id int PRIMARY KEY, level admin.level);
            CREATE FUNCTION watch.lowest() RETURNS admin.level IMMUTABLE RETURN 'low'::admin.level;
            CREATE INDEX ON watch.visitor (id) WHERE level = watch.lowest()\
            """;

    private static DatabasePair pair(PlainServer source, PlainServer target, String database) {
        return new DatabasePair(
                source, target, database, AcceptedDifferences.NONE, Duration.ofMinutes(1));
    }

    /// The workers of PostgreSQL 15 write as the owner of the subscription. Those of 17 examine the
    /// indexes of a table without a key as that owner.
    @ParameterizedTest
    @CsvSource({"15, true", "17, true", "17, false"})
    void noCodeOfTheApplicationRunsAsASuperuser(int major, boolean hasKey) throws Exception {
        Path newer = TestBinaries.ofVersion(major);
        try (var source = new PlainServer(TestBinaries.ofVersion(15));
                var target = new PlainServer(newer);
                DatabasePair main = pair(source, target, "postgres");
                DatabasePair shop = pair(source, target, "shop");
                CopyTools tools = target.tools(source)) {
            main.source().execute("CREATE ROLE app LOGIN");
            main.source().execute("CREATE DATABASE shop OWNER app");
            main.source().execute("REVOKE ALL ON DATABASE shop FROM PUBLIC");
            shop.source()
                    .execute(
                            "CREATE SCHEMA admin; CREATE TABLE admin.note (n serial PRIMARY KEY); ALTER TABLE admin.note ENABLE ROW LEVEL SECURITY");
            shop.source()
                    .execute(
                            "CREATE TYPE admin.level AS ENUM ('low'); GRANT USAGE ON SCHEMA admin TO app");
            try (SqlSession app = source.login("app", "shop")) {
                app.execute(WatchfulSchema.text());
                app.execute(FOREIGN_TYPE);
                app.execute(
                        "CREATE TABLE watch.log (n int %s); ALTER TABLE watch.log REPLICA IDENTITY FULL; CREATE INDEX ON watch.log ((n + watch.four()))"
                                .formatted(hasKey ? "PRIMARY KEY" : ""));
                app.execute("ALTER DATABASE shop SET role = app");
                DdlBlock.create(shop.source());
                RoleCopy.run(main, tools, "SELECT");
                assertThat(SchemaCopy.run(shop, tools)).isEmpty();
                // The real replication role cannot switch to the database's role either.
                RowReplication.start(shop, source.connection("shop") + " options=-crole=none");
                while (RowReplication.percentCopied(shop.target()) < 100) {
                    CopyProgress.drain(shop);
                }
                app.execute(
                        "INSERT INTO watch.item (n) VALUES (2), (3); UPDATE watch.item SET list = '{4}' WHERE n = 2; DELETE FROM watch.item WHERE n = 3; TRUNCATE watch.part; INSERT INTO watch.log VALUES (1); UPDATE watch.log SET n = 2");
            }
            shop.source()
                    .execute(
                            "TRUNCATE admin.note RESTART IDENTITY; INSERT INTO admin.note VALUES (1); UPDATE admin.note SET n = 2");
            CopyProgress.drain(shop);

            var definitions = new DefinitionComparison(main, "('postgres')");
            assertThat(new RowComparison(shop).ofPublished().differences()).isEmpty();
            assertThat(
                            definitions.ofCluster(
                                    main.source(), main.target(), AcceptedDifferences.NONE))
                    .isEmpty();
            var completion = new CopyCompletion(shop, definitions, /* hasRows= */ true);
            assertThat(completion.prepare(shop)).isTrue();
            completion.finish();
            completion.restore();
            RowReplication.end(shop.target());
            assertThat(shop.target().value("SELECT sequenceowner FROM pg_sequences"))
                    .isEqualTo("postgres");

            try (SqlSession app = target.login("app", "shop")) {
                WatchfulSchema.assertIntact(app::runInterruptibly);
            }
        }
    }

    @Test
    @Thorough
    void onlyASuperuserCanExemptADatabaseThatNeedsTheResultOfAFunction() throws Exception {
        try (var source = new PlainServer(TestBinaries.ofVersion(14));
                var target = new PlainServer(TestBinaries.ofVersion(17));
                DatabasePair main = pair(source, target, "postgres");
                DatabasePair shop = pair(source, target, "shop");
                CopyTools tools = target.tools(source)) {
            main.source().execute("CREATE ROLE app LOGIN");
            main.source().execute("CREATE DATABASE shop OWNER app");
            RoleCopy.run(main, tools, "SELECT");
            String exemption = "ALTER DATABASE shop SET tamada.trusted_schema = on";
            try (SqlSession app = source.login("app", "shop")) {
                app.execute(
                        "CREATE FUNCTION size() RETURNS int IMMUTABLE RETURN 2; CREATE TABLE t (n int, a int[] GENERATED ALWAYS AS (array_fill(0, ARRAY[size()]) || n) STORED)");
                assertThatThrownBy(() -> app.execute("SET tamada.trusted_schema = on;" + exemption))
                        .hasMessageContaining("permission denied");
            }
            assertThat(SchemaCopy.run(shop, tools)).isNotEmpty();

            main.source().execute(exemption);

            assertThat(SchemaCopy.run(shop, tools)).isEmpty();
        }
    }

    /// Some built-in functions run a query, so an application needs no function of its own.
    @ParameterizedTest
    @ValueSource(
            strings = {
                "CREATE OPERATOR s.### (FUNCTION = ts_rewrite, LEFTARG = tsquery, RIGHTARG = text); ALTER TABLE s.t ADD CHECK ('a' OPERATOR(s.###) q IS NOT NULL)",
                "CREATE TRIGGER t BEFORE UPDATE ON s.t FOR EACH ROW WHEN (ts_rewrite('a', NEW.q) IS NULL) EXECUTE FUNCTION suppress_redundant_updates_trigger(); ALTER TABLE s.t ENABLE ALWAYS TRIGGER t"
            })
    @Thorough
    void noQueryOfTheApplicationRunsAsASuperuser(String definition) throws Exception {
        try (var source = new PlainServer(TestBinaries.ofVersion(15));
                var target = new PlainServer(TestBinaries.ofVersion(15));
                DatabasePair main = pair(source, target, "postgres");
                DatabasePair shop = pair(source, target, "shop");
                CopyTools tools = target.tools(source)) {
            main.source().execute("CREATE ROLE app LOGIN");
            main.source().execute("CREATE DATABASE shop OWNER app");
            try (SqlSession app = source.login("app", "shop")) {
                app.execute("CREATE SCHEMA s; CREATE TABLE s.t (q text PRIMARY KEY);" + definition);
                DdlBlock.create(shop.source());
                RoleCopy.run(main, tools, "SELECT");
                assertThat(SchemaCopy.run(shop, tools)).isEmpty();
                RowReplication.start(shop, source.connection("shop"));
                while (RowReplication.percentCopied(shop.target()) < 100) {
                    CopyProgress.drain(shop);
                }
                // The query divides by zero for a superuser.
                app.execute(
                        "INSERT INTO s.t VALUES ($$SELECT 'a'::tsquery, 'b'::tsquery WHERE 1 / (NOT has_table_privilege('pg_authid', 'SELECT'))::int = 1$$); UPDATE s.t SET q = q");
            }
            CopyProgress.drain(shop);

            assertThat(new RowComparison(shop).ofPublished().differences()).isEmpty();
        }
    }
}
