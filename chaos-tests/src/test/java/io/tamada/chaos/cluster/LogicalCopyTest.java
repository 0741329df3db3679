package io.tamada.chaos.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tamada.chaos.Thorough;
import io.tamada.features.logical.AcceptedDifferences;
import io.tamada.features.logical.CopyCompletion;
import io.tamada.features.logical.CopyDifference;
import io.tamada.features.logical.CopyProgress;
import io.tamada.features.logical.CopyRelaxation;
import io.tamada.features.logical.CopyTasks;
import io.tamada.features.logical.CopyTools;
import io.tamada.features.logical.DatabasePair;
import io.tamada.features.logical.DdlBlock;
import io.tamada.features.logical.DefinitionComparison;
import io.tamada.features.logical.ExtensionCopy;
import io.tamada.features.logical.MaterializedViews;
import io.tamada.features.logical.RoleCopy;
import io.tamada.features.logical.RowComparison;
import io.tamada.features.logical.RowReplication;
import io.tamada.features.logical.SchemaCopy;
import io.tamada.features.logical.SequenceCopy;
import io.tamada.postgres.sql.SqlSession;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Copies a demanding database from PostgreSQL 15 to 17, and checks that the comparisons notice
/// whatever the copy lacks.
@Tag("slow")
@Timeout(value = 5, unit = TimeUnit.MINUTES)
class LogicalCopyTest {

    private static final String OWN_ROLES = "('postgres')";
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    /// The parts of a copy, with what the comparison reports if one is left out.
    enum CopyPart {
        NOTHING(""),
        ROLES("role leaver"),
        SCHEMA("table public.account in shop"),
        ROWS("rows of table public.queue in shop"),
        VIEWS("rows of materialized view public.daily in shop"),
        SEQUENCES("value of sequence public.sale_id_seq in shop"),
        RESTORATION("table public.tenant in shop");

        private final String reported;

        CopyPart(String reported) {
            this.reported = reported;
        }
    }

    @SuppressWarnings("NullAway.Init")
    private PlainServer source;

    @SuppressWarnings("NullAway.Init")
    private PlainServer target;

    @SuppressWarnings("NullAway.Init")
    private DatabasePair main;

    @SuppressWarnings("NullAway.Init")
    private DatabasePair shop;

    @BeforeEach
    void start() throws Exception {
        Path newer = TestBinaries.ofVersion(17);
        source = new PlainServer(TestBinaries.ofVersion(15));
        target = new PlainServer(newer);
        main = pair("postgres");
        shop = pair("shop");
        main.source().execute("CREATE ROLE app LOGIN PASSWORD 'secret'");
        main.source().execute("CREATE DATABASE shop OWNER app");
        try (SqlSession session = source.login("postgres", "shop");
                InputStream schema =
                        LogicalCopyTest.class.getResourceAsStream("demanding-schema.sql")) {
            session.execute(
                    new String(
                            Objects.requireNonNull(schema).readAllBytes(), StandardCharsets.UTF_8));
        }
        DdlBlock.create(shop.source());
    }

    @AfterEach
    void stop() throws IOException {
        if (shop != null) {
            shop.close();
            main.close();
        }
        for (PlainServer server : new PlainServer[] {target, source}) {
            if (server != null) {
                server.close();
            }
        }
    }

    private DatabasePair pair(String database, String... accepted) {
        return new DatabasePair(
                source, target, database, new AcceptedDifferences(Set.of(accepted)), TIMEOUT);
    }

    private void copy(CopyPart omitted) throws Exception {
        try (CopyTools tools = target.tools(source)) {
            if (omitted == CopyPart.ROLES) {
                main.target().execute("CREATE ROLE app");
            } else {
                RoleCopy.run(main, tools, "SELECT");
            }
            if (omitted == CopyPart.SCHEMA) {
                main.target().execute("CREATE DATABASE shop OWNER app");
                DdlBlock.create(shop.target());
            } else {
                List<String> rejections = SchemaCopy.run(shop, tools);
                assertThat(rejections.isEmpty())
                        .as("%s", rejections)
                        .isEqualTo(omitted != CopyPart.ROLES);
            }
        }
        RowReplication.start(shop, source.connection("shop"));
        while (RowReplication.percentCopied(shop.target()) < 100) {
            assertThat(
                            shop.target()
                                    .value(
                                            "SELECT sum(sync_error_count) FROM pg_stat_subscription_stats"))
                    .isEqualTo("0");
            CopyProgress.drain(shop);
        }
        if (omitted == CopyPart.ROWS) {
            shop.target().execute("TRUNCATE public.queue");
        }
        if (omitted != CopyPart.VIEWS) {
            assertThat(new MaterializedViews(shop).refresh()).isEmpty();
        }
        if (omitted != CopyPart.SEQUENCES) {
            new SequenceCopy(shop).copy();
        }
    }

    private DefinitionComparison definitions() throws Exception {
        return new DefinitionComparison(main, OWN_ROLES);
    }

    private static List<String> names(List<CopyDifference> differences) {
        return differences.stream().map(CopyDifference::name).toList();
    }

    private List<String> compare(boolean isRestored) throws Exception {
        var rows = new RowComparison(shop);
        List<CopyDifference> differences = new ArrayList<>(rows.ofPublished().differences());
        differences.addAll(rows.of(rows.unpublished()));
        differences.addAll(
                definitions().ofCluster(main.source(), main.target(), AcceptedDifferences.NONE));
        differences.addAll(
                definitions()
                        .ofDatabase(
                                shop, isRestored ? new CopyRelaxation(shop).restoration() : ""));
        differences.addAll(new MaterializedViews(shop).compare());
        differences.addAll(new SequenceCopy(shop).compare());
        return names(differences);
    }

    @ParameterizedTest
    @EnumSource(names = "NOTHING", mode = EnumSource.Mode.EXCLUDE)
    @Thorough
    void theComparisonNoticesEachPartThatIsLeftOut(CopyPart omitted) throws Exception {
        copy(omitted);

        assertThat(compare(omitted != CopyPart.RESTORATION)).contains(omitted.reported);
    }

    @Test
    void theComparisonNoticesEveryKindOfDamage() throws Exception {
        copy(CopyPart.NOTHING);
        assertThat(compare(true)).isEmpty();
        DefinitionComparison definitions = definitions();
        String restoration = new CopyRelaxation(shop).restoration();
        String damages =
                """
                ALTER EXTENSION hstore DROP TABLE queue | table public.queue
                UPDATE pg_extension SET extowner = 10 | extension hstore
                UPDATE pg_extension SET extversion = '1.6' WHERE extname = 'pg_trgm' | extension pg_trgm
                ALTER FUNCTION akeys(hstore) COST 7 | function public.akeys(public.hstore)
                ALTER TABLE legacy OWNER TO app | table public.legacy
                GRANT SELECT (mail) ON account TO leaver | table public.account
                REVOKE EXECUTE ON FUNCTION pg_ls_waldir() FROM app | function pg_catalog.pg_ls_waldir()
                GRANT SELECT ON information_schema.routines TO PUBLIC | view information_schema.routines
                REVOKE USAGE ON SCHEMA information_schema FROM PUBLIC | schema information_schema
                REVOKE USAGE ON SCHEMA public FROM PUBLIC | schema public
                ALTER POLICY few ON tenant USING (n = 2) | policy few on public.tenant
                CREATE OR REPLACE VIEW waiting AS SELECT count(*) FROM queue WHERE turn > 1 | view public.waiting
                DROP INDEX account_mail | index public.account_mail
                ALTER TABLE queue ALTER message SET DEFAULT 'x' | table public.queue
                ALTER SEQUENCE sale_id_seq OWNED BY NONE | sequence public.sale_id_seq
                ALTER TABLE visit DETACH PARTITION visit_old | table public.visit_old
                ALTER TABLE visit ALTER n SET GENERATED ALWAYS | table public.visit
                COMMENT ON COLUMN account.nick IS 'new' | table public.account
                ALTER DEFAULT PRIVILEGES FOR ROLE app REVOKE SELECT ON TABLES FROM PUBLIC | default acl for role app on tables
                ALTER TEXT SEARCH CONFIGURATION french ALTER MAPPING FOR word WITH simple | text search configuration pg_catalog.french
                ALTER TEXT SEARCH DICTIONARY english_stem (StopWords) | text search dictionary pg_catalog.english_stem
                ALTER FUNCTION pi() COST 7 | function pg_catalog.pi()
                CREATE TYPE extra AS ENUM ('a') | type public.extra
                """;
        for (String line : damages.lines().toList()) {
            String[] parts = line.split(" \\| ", -1);
            String damage =
                    "%s; SET LOCAL search_path = public; %s; SET LOCAL search_path = pg_catalog"
                            .formatted(restoration, parts[0]);

            assertThat(names(definitions.ofDatabase(shop, damage)))
                    .as(parts[0])
                    .contains(parts[1] + " in shop");
        }

        main.target()
                .execute(
                        "ALTER ROLE app PASSWORD 'other'; ALTER DATABASE shop RESET timezone; GRANT app TO leaver");
        List<CopyDifference> shared =
                definitions.ofCluster(main.source(), main.target(), AcceptedDifferences.NONE);
        assertThat(names(shared)).containsExactly("database shop", "role app", "role leaver");
        assertThat(shared.toString()).doesNotContain("SCRAM");

        shop.target()
                .execute(
                        "UPDATE public.sale SET net = 1.0000000000000002 WHERE id = 1; DELETE FROM tamada_changeover.progress");
        assertThat(new RowComparison(shop).ofPublished().differences())
                .containsExactly(
                        new CopyDifference(
                                "rows of table public.sale in shop", "the copy has other values"));
        try (DatabasePair accepting = pair("shop", " rows of  table public.sale in shop")) {
            assertThat(new RowComparison(accepting).ofPublished().differences()).isEmpty();
        }
    }

    @Test
    void theApplicationsWorkDuringTheCopyAndFindTheirDatabaseAfterward() throws Exception {
        copy(CopyPart.NOTHING);
        try (SqlSession app = source.login("postgres", "shop")) {
            refusedStatementsChangeNothing(app);
            aTableIsComparedWhileItIsWritten();

            var completion = new CopyCompletion(shop, definitions(), true);
            app.execute(
                    "INSERT INTO sale (at, net) VALUES ('2026-03-02 08:00+09', 5); REFRESH MATERIALIZED VIEW daily; REFRESH MATERIALIZED VIEW late");
            try (DatabasePair patient = pair("shop")) {
                assertThat(completion.prepare(patient)).isTrue();
            }
            assertThatThrownBy(() -> app.execute("REFRESH MATERIALIZED VIEW daily"))
                    .hasMessageContaining("changeover");

            app.execute("REASSIGN OWNED BY leaver TO app");
            assertThatThrownBy(completion::finish)
                    .hasMessageContaining(
                            "\"table public.legacy in shop\": differs in its privileges, owner");
            shop.target().execute("REASSIGN OWNED BY leaver TO app");
            completion.finish();
            completion.restore();
        }

        assertThat(definitions().ofDatabase(shop, "")).isEmpty();
        SqlSession copy = shop.target();
        assertThat(copy.column("SELECT day || '=' || sum FROM public.daily ORDER BY 1"))
                .containsExactly("01.03.2026=24", "02.03.2026=5");
        assertThat(copy.value("TABLE public.visible")).isEqualTo("1");
        assertThat(copy.value("TABLE public.late")).isEqualTo("25");
        assertThat(copy.value("TABLE public.waiting")).isEqualTo("500");
        assertThat(copy.value("INSERT INTO public.queue DEFAULT VALUES RETURNING id + turn"))
                .isEqualTo("1002");
        assertThatThrownBy(() -> copy.execute("INSERT INTO public.old_rows VALUES (-2, 1)"))
                .hasMessageContaining("old_rows_n_check");
        ExtensionCopy.update(copy);
        assertThat(copy.value("SELECT extversion FROM pg_extension WHERE extname = 'pg_trgm'"))
                .isEqualTo("1.6");
        RowReplication.end(copy);
        assertThat(copy.rows("SELECT FROM pg_db_role_setting WHERE setrole = 10")).isEmpty();
    }

    @Test
    @Thorough
    void definitionsAreComparedEvenIfTheyAreNotValidUtf8() throws Exception {
        main.source().execute("CREATE DATABASE bytes TEMPLATE template0 ENCODING 'SQL_ASCII'");
        try (DatabasePair bytes = pair("bytes");
                CopyTools tools = target.tools(source)) {
            String comment = "COMMENT ON TABLE public.menu IS E'caf\\x%s'";
            bytes.source().execute("CREATE TABLE public.menu ();" + comment.formatted("e9"));
            assertThat(SchemaCopy.run(bytes, tools)).isEmpty();

            assertThat(definitions().ofDatabase(bytes, "")).isEmpty();
            assertThat(names(definitions().ofDatabase(bytes, comment.formatted("e8"))))
                    .containsExactly("table public.menu in bytes");
        }
    }

    /// The comparison pads the rows of these functions, and compares the longest by its hash.
    @Test
    @Thorough
    void longDefinitionsAreCompared() throws Exception {
        String function =
                "DO $$ BEGIN EXECUTE format('CREATE OR REPLACE FUNCTION public.long_%d() RETURNS int LANGUAGE sql AS %%L', 'SELECT %d' || repeat(' ', %d)); END $$";
        for (int number = 1; number <= 3; number++) {
            shop.source().execute(function.formatted(number, 1, number * 900_000));
        }
        copy(CopyPart.NOTHING);
        assertThat(compare(true)).isEmpty();

        shop.target().execute(function.formatted(1, 2, 900_000));
        shop.target().execute(function.formatted(3, 2, 2_700_000));

        assertThat(compare(true))
                .containsExactly(
                        "function public.long_1() in shop", "function public.long_3() in shop");
    }

    private void refusedStatementsChangeNothing(SqlSession app) throws Exception {
        DefinitionComparison definitions = definitions();
        app.execute("CREATE TEMP TABLE scratch (n int PRIMARY KEY); DROP TABLE scratch");
        app.execute("REFRESH MATERIALIZED VIEW CONCURRENTLY daily");
        String before = definitions.fingerprint(shop);
        for (String statement :
                List.of(
                        "DROP INDEX CONCURRENTLY account_mail",
                        "create unique index/**/concurrently account_nick on account (nick)",
                        "ALTER TABLE visit DETACH PARTITION visit_old CONCURRENTLY",
                        "ALTER TABLE account ADD age int")) {
            assertThatThrownBy(() -> app.execute(statement)).hasMessageContaining("changeover");
        }
        assertThat(definitions.fingerprint(shop)).isEqualTo(before);
        assertThat(app.value("SELECT count(*) FROM visit")).isEqualTo("100");
    }

    private void aTableIsComparedWhileItIsWritten() throws Exception {
        var isDone = new AtomicBoolean();
        try (var tasks = new CopyTasks<Integer>();
                SqlSession writer = source.login("postgres", "shop")) {
            // A writer that has to wait for a second fails.
            writer.execute("SET lock_timeout = '1s'; BEGIN; INSERT INTO busy DEFAULT VALUES");
            assertThat(new RowComparison(shop).ofPublished().busy()).containsExactly("public.busy");
            writer.execute("COMMIT");
            Future<Integer> writes =
                    tasks.start(() -> {
                        int count = 0;
                        for (; !isDone.get(); count++) {
                            writer.execute(
                                    "INSERT INTO busy DEFAULT VALUES; UPDATE busy SET filler = random() WHERE n = 7");
                        }
                        return count;
                    });
            RowComparison.RowsResult result;
            do {
                result = new RowComparison(shop).ofPublished();
                assertThat(result.differences()).isEmpty();
            } while (!result.busy().isEmpty());
            isDone.set(true);
            assertThat(CopyTasks.resultOf(writes)).isPositive();
        }
    }
}
