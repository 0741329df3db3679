package io.tamada.chaos.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tamada.postgres.server.Sessions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;

/// A cluster and a hosted server, with the commands and the assertions that the tests of imports
/// share.
final class ImportLab implements AutoCloseable {

    final SetupNodes nodes;
    final HostedServer source;

    /// The node on which commands run.
    int node = 1;

    ImportLab(Path target, Path sourceBinaries, String... sourceSettings)
            throws IOException, SQLException {
        this.source = new HostedServer(sourceBinaries, sourceSettings);
        this.nodes = new SetupNodes(target);
    }

    /// Creates the shop's database in the source, and writes its URL to the file `NAME.url`.
    void createShop(String name) throws IOException, SQLException {
        // Since version 17, an index cannot be created with a function that needs the search path.
        boolean needsSchemas =
                Integer.parseInt(source.administer("postgres", "SHOW server_version_num"))
                        >= 170_000;
        String schema =
                needsSchemas
                        ? ImportedShop.SCHEMA.replace("SELECT folded(", "SELECT public.folded(")
                        : ImportedShop.SCHEMA;
        Files.writeString(
                nodes.place.resolve(name + ".url"), source.createDatabase(name, schema) + "\n");
    }

    String db(String arguments) {
        return nodes.tamada(node, "db " + arguments);
    }

    void assertRefused(String arguments, int code, String reason) {
        nodes.assertRefused(node, "db " + arguments, code, reason);
    }

    void awaitStatus(String name, String text) {
        nodes.await(
                "tamada -c db%d.yml db import status %s | tee status | grep -q '%s' || { cat status; false; }"
                        .formatted(node, name, text),
                SetupNodes.TIMEOUT);
    }

    Connection connect(String name) throws SQLException {
        return DriverManager.getConnection(db("url %s --format jdbc".formatted(name)));
    }

    String query(String name, String sql) throws SQLException {
        try (Connection connection = connect(name)) {
            return String.valueOf(Sessions.one(connection, sql));
        }
    }

    String superuser(String sql) {
        return nodes.run(nodes.psql(node, sql)).output().strip();
    }

    /// Asserts that the database equals one in the source, and has nothing of the import.
    void assertImported(String name, String original) throws SQLException {
        try (Connection imported = connect(name)) {
            assertThat(Sessions.one(imported, ImportedShop.CONTENTS))
                    .isEqualTo(source.administer(original, ImportedShop.CONTENTS));
            assertThat(
                            Sessions.one(
                                    imported,
                                    """
                                    SELECT concat((SELECT string_agg(nspname, ',') FROM pg_namespace WHERE nspname ~ 'tamada'), (SELECT string_agg(evtname, ',') FROM pg_event_trigger),
                                      (SELECT string_agg(subname, ',') FROM pg_subscription), (SELECT string_agg(tgname, ',') FROM pg_trigger WHERE tgname ~ 'tamada'),
                                      (SELECT string_agg(rolname, ',') FROM pg_roles WHERE rolname ~ '^tamada_sub' OR rolbypassrls AND NOT rolsuper),
                                      (SELECT string_agg(relname, ',') FROM pg_class WHERE relnamespace = 'public'::regnamespace AND pg_get_userbyid(relowner) <> current_user))
                                    """))
                    .isEmpty();
            assertThat(
                            Sessions.one(
                                    imported,
                                    "SELECT count(*) > 0 FROM pg_stats WHERE tablename = 'orders'"))
                    .isEqualTo("t");
        }
        awaitNoFiles();
    }

    /// Finishes an import, and asserts that it has every order, and that the source takes no more.
    String finish(String name, ImportedShop shop, String options) throws SQLException {
        String output =
                shop.move(
                        nodes,
                        "tamada -c db%d.yml db import finish %s %s".formatted(node, name, options));
        assertThat(output).contains("DATABASE_URL=", "DROP SCHEMA IF EXISTS tamada_import_");
        assertImported(name, name);

        assertThatThrownBy(() ->
                        source.execute(
                                name, "BEGIN READ WRITE; INSERT INTO visits VALUES ('2000-01-01')"))
                .hasMessageContaining("has been moved");
        assertThat(source.importObjects(name)).isEqualTo("schema trigger");
        return output;
    }

    void assertNothingLeft(String name) throws SQLException {
        assertThat(source.importObjects(name)).isEmpty();
        assertNoTarget(name);
    }

    void assertNoTarget(String name) {
        assertThat(
                        superuser(
                                "SELECT datname FROM pg_database WHERE datname = '%1$s' UNION ALL SELECT rolname FROM pg_roles WHERE rolname ~ '^(%1$s_|tamada_sub)' UNION ALL SELECT subname FROM pg_subscription"
                                        .formatted(name)
                                        .replace("$", "\\$")))
                .isEmpty();
        awaitNoFiles();
    }

    private void awaitNoFiles() {
        nodes.await("! find '%s.tamada' -path '*/imports/*' | grep .".formatted(nodes.data(node)));
    }

    @Override
    public void close() throws IOException {
        try (source) {
            nodes.close();
        }
    }
}
