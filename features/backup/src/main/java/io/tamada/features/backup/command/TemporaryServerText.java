package io.tamada.features.backup.command;

import io.tamada.command.ShellWord;
import io.tamada.core.postgres.Upstream;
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
record TemporaryServerText(
        RecoveryServer server, ScratchDirectory directory, @Nullable Instant lastCommit) {

    /// @param primary null if the cluster has no leader.
    String format(String program, InstanceSettings member, @Nullable Upstream primary) {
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
        To copy a table back to the primary:
          pg_dump -h %s -p %d -U %s -t TABLE DATABASE | psql -h %s -p %d -U %s -1 -v ON_ERROR_STOP=1 -f - DATABASE
        %s:
          %s restore --to-dir %s --read-only --at TARGET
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
                        ShellWord.of(server.host()),
                        RecoveryParameters.PORT,
                        ShellWord.of(role),
                        primary == null ? "PRIMARY" : ShellWord.of(primary.host()),
                        primary == null ? member.listen().port() : primary.port(),
                        ShellWord.of(role),
                        directory.isInRecovery()
                                ? "To move forward to a later target without another restore"
                                : "To restore another target, from which the server can then move forward",
                        program,
                        ShellWord.of(directory.root()));
    }
}
