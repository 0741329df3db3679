package io.tamada.features.backup.proof;

import io.tamada.features.backup.recovery.RecoveryParameters;
import io.tamada.features.backup.recovery.RecoveryServer;
import io.tamada.features.backup.repository.BackupException;
import io.tamada.platform.os.FileFailure;
import io.tamada.platform.process.Tool;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/// Runs client programs against the server of a proof.
///
/// @param output the file that has the complete output of the latest program.
record ProofClient(RecoveryServer server, Path output) {

    /// Returns the environment with which a client logs in.
    ///
    /// @param options the options of the session, such as `-c statement_timeout=0`.
    Map<String, String> login(String role, String database, String options) {
        return Map.of(
                "PGHOST",
                server.host(),
                "PGPORT",
                Integer.toString(RecoveryParameters.PORT),
                "PGUSER",
                role,
                "PGDATABASE",
                database,
                "PGOPTIONS",
                options,
                "PGCLIENTENCODING",
                "UTF8");
    }

    Map<String, String> superuser(String database) {
        return login(server.site().superuser(), database, server.sessionOptions());
    }

    /// Runs SQL in `psql`, which an interrupt can end and which keeps results out of the heap. An
    /// error is reported only by its SQLSTATE, because its message can quote data.
    @SuppressWarnings("InvalidParam")
    Tool.ToolResult psql(Map<String, String> login, String sql, Duration timeout)
            throws BackupException, InterruptedException {
        return run(
                List.of(
                        server.site().binary("psql"),
                        "-XAtqw",
                        "--set=VERBOSITY=sqlstate",
                        "--command=" + sql),
                login,
                timeout);
    }

    Tool.ToolResult run(List<String> command, Map<String, String> login, Duration timeout)
            throws BackupException, InterruptedException {
        try {
            Tool tool = server.start(command, login, output);
            try {
                if (!tool.await(timeout)) {
                    throw new BackupException(
                            "%s has not finished within %d s."
                                    .formatted(command.getFirst(), timeout.toSeconds()));
                }
            } finally {
                tool.kill();
            }
            return tool.result();
        } catch (IOException failure) {
            throw new BackupException(
                    "%s cannot be run: %s"
                            .formatted(command.getFirst(), FileFailure.text(failure)));
        }
    }
}
