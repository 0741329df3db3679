package io.tamada.chaos.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.postgres.server.Sessions;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.regex.Pattern;

/// The application whose database is imported. It writes orders until its server refuses them.
public final class ImportedShop implements AutoCloseable {

    /// PostgreSQL 11 accepts this schema. Each object has gone wrong in some import or dump.
    static final String SCHEMA =
            """
            CREATE TABLE orders (id bigserial PRIMARY KEY, note text, price float8 DEFAULT random(), placed timestamptz DEFAULT now());
            CREATE INDEX ON orders USING gin (note gin_trgm_ops);
            CREATE FUNCTION folded(text) RETURNS text IMMUTABLE LANGUAGE sql AS 'SELECT lower($1)';
            CREATE FUNCTION slug(text, suffix text DEFAULT '') RETURNS text IMMUTABLE LANGUAGE sql AS 'SELECT folded($1) || suffix';
            CREATE INDEX ON orders (slug(note));
            CREATE SCHEMA "Odd name";
            CREATE TYPE "Odd name".mood AS ENUM ('it''s fine', 'bad');
            CREATE TABLE "Odd name"."a.b" (id int GENERATED ALWAYS AS IDENTITY PRIMARY KEY, mood "Odd name".mood, body jsonb, bytes bytea, cost money, order_id bigint REFERENCES orders);
            CREATE TABLE tags (order_id bigint, tag text CHECK (slug(tag) <> ''));
            ALTER TABLE tags REPLICA IDENTITY FULL;
            CREATE TABLE visits (day date PRIMARY KEY) PARTITION BY RANGE (day);
            CREATE TABLE visits_all PARTITION OF visits DEFAULT;
            CREATE MATERIALIZED VIEW notes AS SELECT DISTINCT slug(note) FROM orders WITH NO DATA;
            CREATE VIEW recent AS SELECT * FROM orders WHERE placed > now() - interval '1 day';
            CREATE FUNCTION tag_order() RETURNS trigger LANGUAGE plpgsql SECURITY DEFINER AS $$
            BEGIN
            -- Name: x; Type: ACL; Schema: public; Owner: app
            INSERT INTO tags VALUES (NEW.id, 'new'); RETURN NULL;
            END $$;
            CREATE TRIGGER tag_order AFTER INSERT ON orders FOR EACH ROW WHEN (NEW.note <> 'old') EXECUTE PROCEDURE tag_order();
            CREATE POLICY mine ON tags USING (true);
            ALTER TABLE tags ENABLE ROW LEVEL SECURITY;
            CREATE STATISTICS order_notes ON note, price FROM orders;
            COMMENT ON TABLE orders IS 'One
            ALTER TABLE x OWNER TO y;';
            INSERT INTO orders (note) SELECT 'old' FROM generate_series(1, 20000);
            INSERT INTO "Odd name"."a.b" (mood, body, bytes, cost, order_id) VALUES ('bad', '{"a": "ü\\\\."}', '\\x00ff', 12.5, 1);
            INSERT INTO visits VALUES ('2020-02-29');
            REFRESH MATERIALIZED VIEW notes
            """;

    /// Summarizes everything in the schema, in a form that is the same for all versions.
    static final String CONTENTS =
            """
            SELECT concat_ws(' ', (SELECT count(*) || ' ' || sum(hashtext(concat(id, note, float8send(price), extract(epoch FROM placed)::bigint))) FROM public.orders),
              (SELECT count(*) FROM public.tags), (SELECT string_agg(concat(id, mood, body, bytes, cost), ',') FROM "Odd name"."a.b"), (SELECT count(*) FROM public.visits),
              (SELECT count(*) FROM public.notes WHERE slug = 'old'), obj_description('public.orders'::regclass),
              (SELECT string_agg(concat(md5(prosrc), proconfig), ',' ORDER BY proname) FROM pg_proc WHERE proname IN ('slug', 'folded', 'tag_order')))
            """;

    private final List<Long> acknowledged = new CopyOnWriteArrayList<>();
    private final Thread thread;
    private volatile boolean isClosed;
    private volatile long lastNanos;

    public ImportedShop(HostedServer server, String database) {
        this.thread = Thread.ofPlatform().daemon().start(() -> write(server, database));
    }

    /// Some drivers begin every transaction like this, which overrides a read-only default.
    private void write(HostedServer server, String database) {
        while (!isClosed) {
            try (Connection connection = server.application(database);
                    Statement statement = connection.createStatement()) {
                while (!isClosed) {
                    statement.execute("BEGIN READ WRITE");
                    long id =
                            Long.parseLong(
                                    String.valueOf(
                                            Sessions.one(
                                                    connection,
                                                    "INSERT INTO orders (note) VALUES ('Live') RETURNING id")));
                    statement.execute(
                            "UPDATE orders SET price = random() WHERE id = %d; COMMIT"
                                    .formatted(id / 2 + 1));
                    lastNanos = System.nanoTime();
                    acknowledged.add(id);
                    Await.pause(Duration.ofMillis(10));
                }
            } catch (SQLException _) {
                Await.pause(Duration.ofMillis(50));
            }
        }
    }

    void awaitOrders() {
        int before = acknowledged.size();
        Await.until(
                "the source to accept orders",
                SetupNodes.TIMEOUT,
                () -> acknowledged.size() > before + 5,
                () -> "");
    }

    /// Finishes the import, and commits in the new database as soon as the command has printed its
    /// URL.
    ///
    /// @param command `tamada db import finish` with its arguments.
    /// @return the output of the command.
    public String move(SetupNodes nodes, String command) throws SQLException {
        awaitOrders();
        Launched finish = nodes.start(command + " --yes --format jdbc");
        Pattern url = Pattern.compile("JDBC_DATABASE_URL='(.*)'\n");
        long endNanos = System.nanoTime() + SetupNodes.TIMEOUT.toNanos();
        while (!url.matcher(finish.output()).find()
                && finish.isAlive()
                && System.nanoTime() - endNanos < 0) {
            Await.pause(Duration.ofMillis(20));
        }
        try (Connection imported =
                DriverManager.getConnection(
                        url.matcher(finish.output())
                                .results()
                                .findFirst()
                                .orElseThrow(() -> new AssertionError(finish.output()))
                                .group(1))) {
            var _ =
                    Sessions.one(
                            imported, "UPDATE orders SET note = note WHERE id = 1 RETURNING id");
            System.out.printf(
                    Locale.ROOT,
                    "time without writes (target: 3 s): %.2f s%n",
                    (System.nanoTime() - lastNanos) / 1e9);
            assertArrived(imported);
        }
        assertThat(finish.exitWithin(SetupNodes.TIMEOUT)).as(finish.output()).isZero();
        return finish.output();
    }

    /// Asserts that the database has every acknowledged order, and that its sequence continues
    /// after them.
    void assertArrived(Connection imported) throws SQLException {
        assertThat(
                        Sessions.one(
                                imported,
                                "SELECT count(*) FROM orders WHERE id = ANY ('%s')"
                                        .formatted(
                                                acknowledged
                                                        .toString()
                                                        .replace('[', '{')
                                                        .replace(']', '}'))))
                .isEqualTo("" + acknowledged.size());
        assertThat(
                        Long.parseLong(
                                String.valueOf(
                                        Sessions.one(imported, "SELECT nextval('orders_id_seq')"))))
                .isGreaterThan(acknowledged.getLast());
    }

    @Override
    public void close() {
        isClosed = true;
        Await.until("the writer to end", SetupNodes.TIMEOUT, () -> !thread.isAlive(), () -> "");
    }
}
