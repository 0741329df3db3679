package io.tamada.features.backup.newnode;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tamada.command.DcsOptions.CommandException;
import io.tamada.command.Obstacles;
import io.tamada.command.Prompter;
import io.tamada.features.backup.repository.Repository;
import java.io.BufferedReader;
import java.io.PrintWriter;
import java.io.StringReader;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

class BackupPromptsTest {

    private static final Map<String, String> VARIABLES =
            Map.of(
                    "TAMADA_BACKUP_S3_KEY", "hidden-key",
                    "TAMADA_BACKUP_S3_SECRET", "hidden-secret");

    /// Returns the repository of the new cluster, as `setup` determines it.
    ///
    /// @param line the options, of which `--join` and `--cluster used` only describe the node.
    /// @param typed null if the command must not prompt.
    private static @Nullable RepositoryAccess destination(String line, @Nullable String typed)
            throws CommandException {
        var options = new SetupBackupOptions();
        new CommandLine(options).setUnmatchedArgumentsAllowed(true).parseArgs(line.split(" ", -1));
        Prompter dialogue =
                typed == null
                        ? null
                        : new Prompter(
                                new PrintWriter(new StringWriter()),
                                new BufferedReader(new StringReader(typed)));
        var prompts = new BackupPrompts(options, VARIABLES, dialogue);
        RepositoryAccess source = prompts.source();
        return source == null
                ? prompts.destination(
                        Path.of("/data"), !line.contains("--join"), line.contains("used"))
                : prompts.destinationAfter(source);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    ''                                  |            |
                    ''                                  | ''         |
                    ''                                  | ;          |
                    ''                                  | /mnt/b/;   | /mnt/b
                    --backup-to /mnt/b                  | /other;    | /mnt/b
                    --backup-to NONE                    | /other;    |
                    --join db0                          | /other;    |
                    --cluster used                      | /other;    |
                    --restore-from /a                   | ;same;     | /a
                    --restore-from /a                   | none;      |
                    --restore-from /a --backup-to same  |            | /a
                    --restore-from /a --backup-to /b    |            | /b
                    --restore-from s3://aa --s3-endpoint localhost --backup-to /b | | /b
                    --restore-from /a --s3-endpoint localhost --backup-to s3://bb | | s3://bb
                    """)
    void theRepositoryComesFromTheOptionOrTheAnswer(
            String line, @Nullable String typed, @Nullable String expected) throws Exception {
        RepositoryAccess chosen =
                destination(line, typed == null ? null : typed.replace(';', '\n'));

        assertThat(chosen == null ? null : chosen.repository().location()).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({
        "--restore-from /a, --backup-to",
        "--restore-from relative, --restore-from",
        "--restore-from s3://k:hidden@bb, --restore-from",
        "--backup-to same, --backup-to",
        "--backup-to /b --join db0, --backup-to",
        "--backup-to /b --cluster used, --backup-to",
        "--backup-to /b --encrypt, TAMADA_BACKUP_PASSPHRASE",
        "--encrypt, --encrypt",
        "--at latest, --at",
        "--restore-from /a --backup-to same --s3-endpoint localhost, --s3 options"
    })
    void anErrorNamesItsOption(String line, String option) {
        assertThatThrownBy(() -> destination(line, null))
                .hasMessageStartingWith(option + ": found")
                .hasMessageNotContaining("hidden")
                .hasFieldOrPropertyWithValue("code", 2);
    }

    @Test
    void theClosingTextNamesTheCommandThatIsLeftToRunWithoutItsSecrets() throws Exception {
        UnaryOperator<String> command = "tamada "::concat;
        RepositoryAccess bucket =
                destination("--backup-to s3://bb/pg --s3-endpoint localhost:9", null);

        assertThat(String.join("\n", NodeBackupSteps.aboutBackups(null, false, false, command)))
                .contains("has no backups", "tamada backup setup --to");
        assertThat(String.join("\n", NodeBackupSteps.aboutBackups(bucket, false, true, command)))
                .contains(
                        "WAL accumulates",
                        "backup setup --to s3://bb/pg",
                        "--s3-endpoint=localhost:9")
                .doesNotContain("hidden");
    }

    @Test
    void aJoiningNodeWarnsAboutARepositoryThatIsNotMounted(@TempDir Path root) throws Exception {

        Repository repository = Repository.directory(root.toString());
        List<String> warnings = new ArrayList<>();

        NodeBackupSteps.checkJoining(
                repository, "main", Path.of("/data"), 15, null, new Obstacles(true, warnings::add));
        assertThat(warnings).singleElement().asString().contains("Mount the shared directory");

        warnings.clear();
        Files.createDirectories(root.resolve("archive/main"));
        NodeBackupSteps.checkJoining(
                repository, "main", Path.of("/data"), 15, null, new Obstacles(true, warnings::add));
        assertThat(warnings).noneMatch(warning -> warning.contains("Mount"));
    }
}
