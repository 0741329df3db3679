package io.tamada.features.backup.repository;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class RepositoryTest {

    @ParameterizedTest
    @CsvSource({
        "/mnt//backup/, /mnt/backup",
        "file:///mnt/backup, /mnt/backup",
        "S3://bucket/a/b/, s3://bucket/a/b",
        "s3://bucket/, s3://bucket"
    })
    void normalizesTheLocation(String typed, String expected) {
        assertThat(Repository.directory(typed).location()).isEqualTo(expected);
        assertThat(Repository.directory(typed).problem()).isNull();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "/",
                "backup",
                "gs://bucket",
                "s3://",
                "/a\nrepo1-type=s3",
                "s3://key:hidden@bucket/a"
            })
    void refusesOtherLocationsWithoutQuotingKeys(String typed) {
        assertThat(Repository.directory(typed).problem())
                .startsWith("repository: found ")
                .doesNotContain("hidden", "\n");
    }

    @ParameterizedTest
    @CsvSource({
        "data, true",
        "data/backups, true",
        "data.tamada/backups, true",
        "absent/../data/backups, true",
        "real/backups, true",
        "dangling/backups, true",
        "wal-link/../backups, true",
        "data/outward, true",
        "tablespace/backups, true",
        "., false",
        "data-backups, false",
        "data/../backups, false",
        "loop/backups, false"
    })
    void refusesALocationInsideTheDirectoriesOfAMember(
            String location, boolean isRefused, @TempDir Path root) throws IOException {
        Path real = Files.createDirectories(root.resolve("real/pg_tblspc")).resolveSibling("");
        Path data = Files.createSymbolicLink(root.resolve("data"), real);
        Files.createSymbolicLink(root.resolve("dangling"), Path.of("data/new"));
        Files.createSymbolicLink(root.resolve("wal-link"), data.resolve("pg_wal"));
        Files.createSymbolicLink(root.resolve("loop"), Path.of("loop"));
        Files.createSymbolicLink(data.resolve("outward"), root.resolve("elsewhere"));
        Files.createSymbolicLink(data.resolve("pg_tblspc/16384"), root.resolve("tablespace"));

        String problem =
                RepositoryPlacement.problem(Repository.directory(root + "/" + location), data);

        assertThat(problem != null).isEqualTo(isRefused);
    }

    @Test
    void writesTheConfigurationOfAnEncryptedBucket() {
        var repository =
                new Repository(
                        "s3://bucket", "https://store.example:9000/", "eu", "path", "/ca.pem", "");
        var secrets = new RepositorySecrets("KEY", "SECRET", "pass # phrase");
        var config = new PgBackRestConfig(repository, secrets, "my cluster", Path.of("/data"));

        assertThat(config.text(Path.of("/work"), 60).lines()).contains("checksum-page-error=n");
        assertThat(config.text(Path.of("/work"), 59)).doesNotContain("checksum-page-error");
        assertThat(config.text(Path.of("/work"), 45).lines())
                .contains(
                        "repo1-path=/",
                        "repo1-s3-bucket=bucket",
                        "repo1-s3-endpoint=store.example",
                        "repo1-storage-port=9000",
                        "repo1-storage-ca-file=/ca.pem",
                        "repo1-s3-key-secret=SECRET",
                        "repo1-cipher-pass=pass # phrase",
                        "[my_cluster]");
        assertThat(config.toString()).doesNotContain("SECRET", "phrase");
        assertThat(RepositorySecrets.decode(secrets.encode())).isEqualTo(secrets);
        assertThat(secrets.redact("no such key KEY")).isEqualTo("no such key <redacted>");
    }

    @Test
    void refusesSecretsThatAreMissingOrWouldBreakTheFile() {
        assertThat(RepositorySecrets.NONE.problem(Repository.directory("s3://bucket")))
                .contains("TAMADA_BACKUP_S3_KEY");
        assertThat(new RepositorySecrets("", "", "hidden\nx=y").problem(Repository.directory("/a")))
                .contains("expected one line")
                .doesNotContain("hidden");
    }

    @Test
    void refusesAVersionOfPostgresThatIsTooNewForPgBackRest() throws BackupException {
        Path path = Path.of("/usr/bin/pgbackrest");
        new PgBackRestProgram(path, 45).requireSupportFor(15);
        new PgBackRestProgram(path, 55).requireSupportFor(17);

        assertThatThrownBy(() -> new PgBackRestProgram(path, 45).requireSupportFor(17))
                .hasMessage(
                        "Backups of PostgreSQL 17 require pgBackRest 2.52 or later, but /usr/bin/pgbackrest is version 2.45.");
        assertThatThrownBy(() -> new PgBackRestProgram(path, 33).requireSupportFor(13))
                .hasMessageContaining("2.45 or later");
    }
}
