package io.tamada.chaos.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// A schema whose code fails whenever it runs with more rights than its owner has.
final class WatchfulSchema {

    /// Writes rows that need every function, and tries a value that a domain forbids.
    private static final String USE =
            """
            DO $$ BEGIN
                INSERT INTO watch.by_key VALUES (9);
                INSERT INTO watch.item (n) VALUES (7);
                INSERT INTO watch.item (n) VALUES (-1);
                RAISE 'the check of the domain is missing';
            EXCEPTION WHEN check_violation THEN
                ASSERT SQLERRM ~ 'watch.checked';
            END $$\
            """;

    /// Runs a statement as the owner, and returns its first value.
    interface OwnerSql {
        @Nullable String run(String statement) throws Exception;
    }

    private WatchfulSchema() {}

    static String text() throws IOException {
        try (InputStream in = WatchfulSchema.class.getResourceAsStream("watchful-schema.sql")) {
            return new String(Objects.requireNonNull(in).readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    /// Asserts that a copy of the schema works as the original does.
    static void assertIntact(OwnerSql owner) throws Exception {
        var _ = owner.run(USE);
        assertThat(
                        owner.run(
                                "WITH new AS (INSERT INTO watch.item (n) VALUES (8) RETURNING *) SELECT concat_ws(' ', total, is_calm, (SELECT added FROM watch.item WHERE n = 1)) FROM new"))
                .isEqualTo("28 t {2}");
        assertThat(
                        owner.run(
                                "SELECT (SELECT count(*) FROM pg_proc WHERE proname ~ '^tamada_restore') + (SELECT count(*) FROM pg_roles WHERE rolname ~ '^tamada_subscriber')"))
                .isEqualTo("0");
    }
}
