package io.tamada.features.backup.scratch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tamada.features.backup.repository.PgBackRest;
import io.tamada.features.backup.repository.PgBackRestConfig;
import io.tamada.features.backup.repository.PgBackRestProgram;
import io.tamada.features.backup.repository.Repository;
import io.tamada.features.backup.repository.RepositorySecrets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ScratchFilesTest {

    @TempDir Path directory;

    @Test
    void takesOnlyTheTargetFromTheRestoredConfiguration() {
        String text =
                ScratchConfiguration.text(
                        """
                        archive_command = 'cp %p /archive'
                        # Removed by pgBackRest restore # recovery_target_name = 'old'
                        recovery_target_lsn = '0/3000158'
                        """,
                        Map.of(
                                "shared_preload_libraries",
                                "it's",
                                "max_prepared_transactions",
                                "200"));

        assertThat(text.lines())
                .contains(
                        "recovery_target_lsn = '0/3000158'",
                        "shared_preload_libraries = 'it''s'",
                        "max_prepared_transactions = '200'");
        assertThat(text).doesNotContain("archive_command", "recovery_target_name");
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
