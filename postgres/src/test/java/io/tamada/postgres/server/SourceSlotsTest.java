package io.tamada.postgres.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tamada.core.wal.Lsn;
import io.tamada.postgres.TestInstance;
import io.tamada.postgres.Unprivileged;
import io.tamada.postgres.server.Sessions.SessionKind;
import io.tamada.postgres.settings.InstanceSettings.DatabaseRole;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The query for PostgreSQL 13 and 14 works on every version, so the installed server runs it too.
@Unprivileged
@Tag("slow")
class SourceSlotsTest {

    private static final Duration TIMEOUT = Duration.ofSeconds(20);

    @TempDir Path root;

    @Test
    void slotsAreReadOnEveryVersionAndARefusalIsNotTakenForAMissingSlot() throws Exception {
        try (TestInstance source = new TestInstance(root, "node-a")) {
            source.bootstrap();
            source.query("SELECT pg_create_physical_replication_slot('unused')");
            Lsn reserved =
                    Lsn.parse(
                            source.query(
                                    "SELECT lsn FROM pg_create_physical_replication_slot('used', true)"));
            Sessions sessions = new Sessions(source.settings);
            SourceSlots slots = new SourceSlots(sessions, TIMEOUT);
            DatabaseRole role = source.settings.roles().replication();
            var server = source.upstream();
            try (Connection connection =
                            sessions.remote(server, role, SessionKind.REPLICATION, TIMEOUT);
                    Statement replication = connection.createStatement()) {
                for (int major : List.of(14, connection.getMetaData().getDatabaseMajorVersion())) {
                    assertThat(slots.position(server, role, major, replication, "used"))
                            .isEqualTo(reserved);
                    assertThat(slots.position(server, role, major, replication, "unused"))
                            .isEqualTo(Lsn.ZERO);
                    assertThat(slots.position(server, role, major, replication, "none")).isNull();
                }

                source.query("REVOKE CONNECT ON DATABASE postgres FROM PUBLIC");
                assertThatThrownBy(() -> slots.position(server, role, 14, replication, "none"))
                        .isInstanceOf(SQLException.class);
                source.query("GRANT CONNECT ON DATABASE postgres TO PUBLIC");
                assertThatThrownBy(() -> slots.position(server, role, 14, replication, "none"))
                        .as("the login is not repeated at once")
                        .isInstanceOf(SQLException.class);
            }
        }
    }
}
