package io.tamada.features.backup.command;

import io.tamada.command.ShellWord;
import io.tamada.core.postgres.Upstream;
import io.tamada.features.backup.catalog.RepositoryNumber;
import io.tamada.features.backup.catalog.RestoreTargets;
import io.tamada.features.backup.recovery.RecoveryParameters;
import io.tamada.features.backup.recovery.RecoveryServer;
import io.tamada.features.backup.scratch.ScratchDirectory;
import io.tamada.platform.http.UrlText;
import io.tamada.postgres.settings.InstanceSettings;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/// Tells the operator how to use a temporary server.
///
/// @param lastCommit null if no commit was replayed.
/// @param isDiverged whether the server has replayed WAL that the cluster has abandoned.
record TemporaryServerText(
        RecoveryServer server,
        ScratchDirectory directory,
        @Nullable Instant lastCommit,
        boolean isDiverged) {

    /// @param primary null if the cluster has no leader.
    String format(
            String program,
            RepositoryNumber repository,
            InstanceSettings member,
            @Nullable Upstream primary) {
        String role = server.site().superuser();
        String url =
                "postgresql://%s@/%s?host=%s&port=%d"
                        .formatted(
                                UrlText.component(role),
                                UrlText.component(server.database()),
                                UrlText.component(server.host()).replace("%2F", "/"),
                                RecoveryParameters.PORT);
        return """
        The temporary server is running%s. Only root and %s can connect to it.
        Last replayed commit: %s
        URL: %s

        To connect:
          psql %s
        %s
        %s:
          %s restore%s --to-dir %s --read-only --at TARGET
        To stop the server and delete its files:
          tamada restore --to-dir %<s --remove
        """
                .formatted(
                        directory.isInRecovery() ? ", and is read-only" : "",
                        System.getProperty("user.name"),
                        lastCommit == null
                                ? "none since the backup began"
                                : RestoreTargets.shown(lastCommit),
                        url,
                        ShellWord.of(url),
                        copyAdvice(
                                options(ShellWord.of(server.host()), RecoveryParameters.PORT),
                                primary == null
                                        ? options("PRIMARY", member.listen().port())
                                        : options(ShellWord.of(primary.host()), primary.port())),
                        directory.isInRecovery()
                                ? "To move forward to a later target without another restore"
                                : "To restore another target, from which the server can then move forward",
                        program,
                        repository == RepositoryNumber.SECOND ? " --second" : "",
                        ShellWord.of(directory.root()));
    }

    private String options(String host, int port) {
        return "-h %s -p %d -U %s".formatted(host, port, ShellWord.of(server.site().superuser()));
    }

    /// After a failover, the table on the primary has later commits, so it must not be replaced.
    private String copyAdvice(String from, String to) {
        return (isDiverged
                                ? """
                                To copy rows into a separate table on the primary, which may have reused their keys:
                                  psql %1$s -c 'COPY TABLE_NAME TO STDOUT' DATABASE | psql %2$s -1 -c 'CREATE TABLE lost_rows (LIKE TABLE_NAME)' -c 'COPY lost_rows FROM STDIN' DATABASE\
                                """
                                : """
                                To copy a table back to the primary:
                                  pg_dump %s -t TABLE DATABASE | psql %s -1 -v ON_ERROR_STOP=1 -f - DATABASE\
                                """)
                        .formatted(from, to)
                + "\nTo see the password for the primary, run: tamada rotate show superuser";
    }
}
