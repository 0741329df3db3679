package io.tamada.features.backup.scratch;

import static io.tamada.features.backup.catalog.RepositoryNumber.FIRST;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tamada.features.backup.catalog.BackupEntry;
import io.tamada.features.backup.catalog.Catalog;
import io.tamada.features.backup.catalog.CatalogSketch;
import io.tamada.features.backup.catalog.RestorePlanner;
import io.tamada.features.backup.catalog.RestoreTarget;
import io.tamada.features.backup.repository.PgBackRest;
import io.tamada.features.backup.repository.PgBackRestConfig;
import io.tamada.features.backup.repository.PgBackRestProgram;
import io.tamada.features.backup.repository.Repository;
import io.tamada.features.backup.repository.RepositorySecrets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ScratchFilesTest {

    @TempDir Path directory;

    @Test
    void aServerMovesForwardOnlyAlongTheHistoryThatItHasReplayed() {
        Catalog catalog =
                new CatalogSketch()
                        .wal(1, 1, 20)
                        .backup("A", 1, 2)
                        .backup("B", 1, 15)
                        .rollback(1, 2, 10, 30)
                        .wal(2, 10, 14)
                        .build();

        assertThat(continued(catalog, 12, 18)).as("a later time").isEqualTo("A");
        assertThat(continued(catalog, 12, 11)).as("an earlier time").isNull();
        assertThat(continued(catalog, 12, 32)).as("after a rollback to an earlier time").isNull();
        assertThat(continued(catalog, 8, 32)).as("after a rollback to a later time").isEqualTo("A");
    }

    private static @Nullable String continued(Catalog catalog, int reached, int minute) {
        var state =
                new ScratchState(
                        "7",
                        "A",
                        CatalogSketch.within(reached).toString(),
                        1,
                        CatalogSketch.minute(reached),
                        0);
        var choice =
                RestorePlanner.plan(
                        FIRST,
                        catalog,
                        new RestoreTarget.AtTime(CatalogSketch.minute(minute)),
                        2,
                        null,
                        null);
        BackupEntry backup =
                state.continuedBy(((RestorePlanner.RestoreChoice.Reachable) choice).plan());
        return backup == null ? null : backup.label();
    }

    @Test
    void removesOnlyItsOwnFiles() throws Exception {
        var scratch = new ScratchDirectory(directory.resolve("rescue"));
        Files.createDirectories(scratch.data());
        scratch.remove();
        assertThatThrownBy(() -> scratch.claim(false)).hasMessageContaining("not an empty");
        assertThat(scratch.data()).exists();

        Files.delete(scratch.data());
        scratch.claim(false);
        Path dump = Files.writeString(scratch.root().resolve("orders.sql"), "COPY");
        Files.createSymbolicLink(Files.createDirectory(scratch.data()).resolve("link"), directory);
        scratch.remove();
        assertThat(scratch.root().toFile().list()).containsExactly("orders.sql");

        Files.delete(dump);
        scratch.claim(true);
        scratch.remove();
        assertThat(scratch.root()).isEmptyDirectory();
    }

    @ParameterizedTest
    @ValueSource(strings = {"/mnt/a=b c", "s3://bucket", "s3://bucket/some/path"})
    void readsTheMembersConfigurationOfPgBackRest(String location) throws Exception {
        Repository repository =
                location.startsWith("/")
                        ? Repository.directory(location)
                        : new Repository(location, "localhost:9000", "eu-1", "path", "/ca.pem", "");
        var secrets = new RepositorySecrets("key", "se=cret", "# pass phrase");
        var config = new PgBackRestConfig(repository, secrets, "main", Path.of("/data"));
        var program = new PgBackRestProgram(Path.of("pgbackrest"), 45);
        Path file = PgBackRest.configure(program, config, directory).configFile();

        assertThat(MemberConfigFile.parse(Files.readString(file), "main", Path.of("/data")))
                .isEqualTo(config);
    }
}
