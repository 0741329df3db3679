package io.tamada.features.backup.repository;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tamada.features.backup.catalog.RepositoryNumber;
import io.tamada.features.backup.report.MemberReadiness;
import io.tamada.features.backup.scratch.MemberConfigFile;
import io.tamada.features.backup.setup.BackupSetupRequest;
import io.tamada.features.backup.setup.SetupRules;
import io.tamada.features.backup.sheet.RecoverySheet;
import io.tamada.platform.process.ShortCommand;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Covers Azure and the identities. The real pgBackRest must not run here, because it would ask a
/// metadata service for credentials.
class CloudRepositoryTest {

    private static final Map<String, String> POD =
            Map.of(
                    "AWS_ROLE_ARN",
                    "arn:aws:iam::1:role/it's",
                    "AWS_WEB_IDENTITY_TOKEN_FILE",
                    "/run/my token",
                    "AWS_SECRET_ACCESS_KEY",
                    "hidden");

    private static Repository repository(String location, String keyType) {
        return Repository.of(
                location,
                name ->
                        name.endsWith("key_type")
                                ? keyType
                                : name.endsWith("endpoint") ? "localhost:9" : "");
    }

    @ParameterizedTest
    @CsvSource({
        "s3://bucket/pg, auto, repo1-s3-key-type=auto",
        "s3://bucket/pg, Web-ID, repo1-s3-key-type=web-id",
        "s3://bucket/pg, pod-id, repo1-s3-key-type=pod-id",
        "AZURE://account/box//pg/, shared, repo1-azure-key=a2V5",
        "azure://account/box/pg, sas, repo1-azure-key-type=sas",
        "azure://account/box/pg, auto, repo1-azure-key-type=auto"
    })
    void theConfigurationFileAndTheRequestKeepTheRepository(
            String location, String keyType, String line) {
        Repository repository = repository(location, keyType);
        var config =
                new PgBackRestConfig(
                        repository,
                        RepositorySecrets.of(repository, _ -> "a2V5"),
                        "main",
                        Path.of("/data"));
        String text = config.text(Path.of("/work"), 55);

        assertThat(repository.problem()).isNull();
        assertThat(text.lines()).contains(line, "repo1-path=/pg");
        assertThat(text.contains("-key=")).isEqualTo(!repository.usesIdentity());
        assertThat(MemberConfigFile.parse(text, "main", Path.of("/data"))).isEqualTo(config);
        assertThat(BackupSetupRequest.of(repository, false, false).target()).isEqualTo(repository);
        assertThat(RepositorySecrets.decode(config.secrets().encode())).isEqualTo(config.secrets());
    }

    @Test
    void theAgentsIdentityReachesScriptsAndCommandsThatLackIt(@TempDir Path directory)
            throws BackupException, IOException, InterruptedException {
        Path standIn =
                Files.writeString(
                        directory.resolve("stand-in"),
                        "#!/bin/sh\necho \"$AWS_ROLE_ARN $AWS_WEB_IDENTITY_TOKEN_FILE\"\n");
        Files.setPosixFilePermissions(standIn, PosixFilePermissions.fromString("rwx------"));
        var program = new PgBackRestProgram(standIn, 54);
        var config =
                new PgBackRestConfig(
                        repository("s3://bucket", "web-id"),
                        RepositorySecrets.NONE,
                        "main",
                        directory);
        String expected = "arn:aws:iam::1:role/it's /run/my token\n";

        PgBackRest agent =
                PgBackRest.configure(
                        program,
                        IdentityVariables.complete(config, POD),
                        directory.resolve("agent"));
        String file = Files.readString(agent.configFile());
        PgBackRest command =
                PgBackRest.configure(
                        program,
                        MemberConfigFile.parse(file, "main", directory),
                        directory.resolve("command"));

        assertThat(file).doesNotContain("hidden");
        assertThat(command.run(PgBackRest.SHORT_TIMEOUT, "info")).isEqualTo(expected);
        assertThat(
                        ShortCommand.run(
                                List.of("env", "-i", "/bin/sh", "-c", agent.shellCommand()), ""))
                .isEqualTo(expected);
        assertThatThrownBy(() -> IdentityVariables.complete(config, Map.of()))
                .hasMessageContaining("requires the environment variable AWS_ROLE_ARN");
    }

    @ParameterizedTest
    @CsvSource({
        "s3://bucket, shared, , ",
        "s3://bucket, auto, , Upgrade it",
        "azure://account/box, shared, , Upgrade it",
        "s3://bucket, web-id, 53, requires pgBackRest 2.54",
        "s3://bucket, web-id, 54, ",
        "s3://bucket, auto, 45, ",
        "s3://bucket, pod-id, 57, requires pgBackRest 2.58",
        "azure://account/box, auto, 57, requires pgBackRest 2.58",
        "azure://account/box, auto, 58, "
    })
    void everyMemberMustSupportTheRepository(
            String location, String keyType, @Nullable Integer minor, @Nullable String refusal) {
        var member =
                new MemberReadiness("db2", null, "on", MemberReadiness.NO_COMMAND, null, minor);

        List<String> obstacles =
                SetupRules.obstacles(List.of(member), repository(location, keyType), false);

        if (refusal == null) {
            assertThat(obstacles).isEmpty();
        } else {
            assertThat(obstacles).singleElement().asString().startsWith("db2: ").contains(refusal);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "azure://account, shared, a2V5, azure://ACCOUNT/CONTAINER/PATH",
        "azure://account/box/pg?sig=hidden, sas, sig=x, a value that contains ?",
        "azure://account/box, web-id, a2V5, 'one of shared, sas, auto'",
        "azure://account/box, shared, '', TAMADA_BACKUP_AZURE_KEY: found nothing",
        "azure://account/box, shared, sv=1&sig=hidden, requires the Azure key type sas",
        "azure://account/box, sas, hidden, the token of a shared access signature",
        "azure://account/box, sas, https://localhost/box?sv=1&sig=hidden, without its URL"
    })
    void badInputIsExplainedWithoutTheSecret(
            String location, String keyType, String key, String message) {
        Repository repository = repository(location, keyType);
        String problem =
                repository.problem() != null
                        ? repository.problem()
                        : RepositorySecrets.of(repository, _ -> key).problem(repository);

        assertThat(problem).contains(message).doesNotContain("hidden");
    }

    @Test
    void theSheetOfAContainerNamesTheIdentityInsteadOfKeys() {
        var sheet =
                new RecoverySheet(
                        RepositoryNumber.FIRST,
                        "main",
                        repository("s3://bucket", "web-id"),
                        RepositorySecrets.NONE,
                        "secret",
                        "17",
                        List.of(),
                        true);

        assertThat(sheet.text(false))
                .contains(
                        "RESTORE_S3_KEY_TYPE=web-id", "--s3-key-type web-id", "need that identity")
                .doesNotContain("access key");
    }
}
