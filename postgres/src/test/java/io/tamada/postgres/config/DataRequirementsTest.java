package io.tamada.postgres.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.core.cluster.ClusterConfig.PostgresSection;
import io.tamada.postgres.LocalParameters;
import io.tamada.postgres.TestInstance;
import io.tamada.postgres.settings.InstanceSettings;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DataRequirementsTest {

    /// Where a slot's state has its database.
    private static final int DATABASE = 80;

    @TempDir Path root;

    @Test
    void whatIsInTheDataKeepsParametersUpAndIsNamed() throws Exception {
        InstanceSettings settings = TestInstance.settings(root, "n", 5432);
        Path data = settings.dataDirectory();
        for (int i = 1; i <= 5; i++) {
            Path slot = Files.createDirectories(data.resolve("pg_replslot/s" + i));
            Files.write(
                    slot.resolve("state"),
                    ByteBuffer.allocate(200).putInt(DATABASE, i == 5 ? 7 : 0).array());
        }
        Files.createDirectories(data.resolve("pg_replslot/s6.tmp"));
        Files.createDirectories(data.resolve("pg_twophase"));
        Files.createFile(data.resolve("pg_twophase/0000000A"));
        PostgresSection wanted =
                PostgresSection.DEFAULTS.withParameters(
                        new TreeMap<>(Map.of("max_replication_slots", "4")));

        assertThat(LocalParameters.tooLittle(settings, wanted))
                .containsExactly(
                        "postgresql.parameters.wal_level: PostgreSQL would not start with a value below logical, because the data directory contains the logical replication slot s5",
                        "postgresql.parameters.max_replication_slots: PostgreSQL would not start with a value below 5, because the data directory contains the replication slots s1, s2, s3, s4, s5",
                        "postgresql.parameters.max_prepared_transactions: PostgreSQL would not start with a value below 1, because the data directory contains 1 prepared transaction");
        assertThat(raised(settings, wanted).controlled())
                .containsEntry("wal_level", "logical")
                .containsEntry("max_replication_slots", "5")
                .containsEntry("max_prepared_transactions", "1");
    }

    @Test
    void theReplicationOriginsNeedTheLimitOfTheirVersion() throws Exception {
        Path logical = Files.createDirectories(root.resolve("pg_logical"));
        Files.write(logical.resolve("replorigin_checkpoint"), new byte[4 + 12 * 16 + 4]);

        Files.writeString(root.resolve("PG_VERSION"), "17\n");
        assertThat(DataRequirements.of(root).all())
                .containsExactly(
                        new DataRequirements.Requirement(
                                "max_replication_slots",
                                "12",
                                "the progress of 12 replication origins"));

        Files.writeString(root.resolve("PG_VERSION"), "18\n");
        assertThat(ReplicationOrigins.of(root))
                .isEqualTo(new ReplicationOrigins("max_active_replication_origins", 12));
    }

    @Test
    void theLimitOfPostgres18IsRaisedOnlyIfNoFileSetsItHighEnough() throws Exception {
        String limit = "max_active_replication_origins";
        InstanceSettings settings = TestInstance.settings(root, "n", 5432);
        Path data = settings.dataDirectory();
        Path logical = Files.createDirectories(data.resolve("pg_logical"));
        Files.write(logical.resolve("replorigin_checkpoint"), new byte[4 + 12 * 16 + 4]);
        Files.writeString(data.resolve("PG_VERSION"), "18\n");
        PostgresSection unset = PostgresSection.DEFAULTS;
        PostgresSection low = unset.withParameters(new TreeMap<>(Map.of(limit, "11")));

        assertThat(raised(settings, unset).all()).containsEntry(limit, "12");
        assertThat(raised(settings, unset).controlled()).doesNotContainKey(limit);

        Files.writeString(data.resolve("postgresql.conf"), limit + " = 50\n");
        assertThat(raised(settings, unset).all()).doesNotContainKey(limit);
        assertThat(raised(settings, low).all()).containsEntry(limit, "12");
        assertThat(LocalParameters.tooLittle(settings, low))
                .singleElement()
                .asString()
                .contains(limit, "below 12");
    }

    private static ServerParameters raised(InstanceSettings settings, PostgresSection wanted)
            throws Exception {
        ServerParameters configured = ServerParameters.of(settings, wanted, Map.of());
        return configured.with(DataRequirements.lacking(settings, wanted, configured));
    }
}
