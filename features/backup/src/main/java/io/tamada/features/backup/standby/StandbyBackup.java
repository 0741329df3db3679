package io.tamada.features.backup.standby;

import io.tamada.core.cluster.ClusterView;
import io.tamada.core.member.Member;
import io.tamada.features.api.ClusterAccess;
import io.tamada.features.api.FeatureThreads;
import io.tamada.features.api.MemberClient;
import io.tamada.features.api.MemberResponse;
import io.tamada.features.backup.catalog.BackupEntry;
import io.tamada.features.backup.member.LocalRepository;
import io.tamada.features.backup.repository.BackupException;
import io.tamada.features.backup.standby.StandbyServer.StandbyServerDetails;
import io.tamada.features.backup.standby.StandbyServer.StandbyServerRequest;
import io.tamada.platform.files.DurableFiles;
import io.tamada.rest.api.ApiJson;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import org.jspecify.annotations.Nullable;

/// Takes a backup on the leader that reads the files of a standby.
public record StandbyBackup(
        ClusterAccess cluster, FeatureThreads threads, LocalRepository localRepository) {

    private static final Duration START_TIMEOUT = Duration.ofSeconds(30);
    private static final Duration CHECK_INTERVAL = Duration.ofSeconds(1);

    /// Runs `pgbackrest backup` with further options.
    public interface BackupRunner {
        void run(List<String> options) throws BackupException, InterruptedException;
    }

    /// Uses the first standby that starts its TLS server.
    ///
    /// @throws BackupException if no standby can be used, or if the backup has failed.
    public void run(BackupRunner backup) throws BackupException, InterruptedException {
        ClusterView view = cluster.lastView();
        Path directory = localRepository.directory().resolve("standby-client");
        List<String> refusals = new ArrayList<>();
        try {
            try {
                for (Member standby : StandbyChoice.candidates(view)) {
                    var tls = SessionCertificate.create(directory, SessionCertificate.NAME);
                    var request =
                            new StandbyServerRequest(
                                    tls.text(), localRepository.program().version());
                    MemberResponse response =
                            send(standby, "POST", ApiJson.text(request), START_TIMEOUT);
                    StandbyServerDetails server = response.as(StandbyServerDetails.class);
                    if (server != null) {
                        runWhileAlive(backup, standby, options(standby, server, tls));
                        return;
                    }
                    String detail = response.problem().problem().detail();
                    refusals.add(
                            detail.startsWith(standby.name() + " ")
                                    ? detail
                                    : standby.name() + ": " + detail);
                }
            } finally {
                DurableFiles.deleteTree(directory);
            }
        } catch (IOException failure) {
            throw new BackupException(
                    "The leader's certificate cannot be created: " + failure.getMessage());
        }
        throw new BackupException(
                refusals.isEmpty() ? "No standby is streaming." : String.join(" ", refusals));
    }

    private static List<String> options(
            Member standby, StandbyServerDetails server, SessionCertificate tls)
            throws IOException {
        List<String> options =
                new ArrayList<>(tls.optionsTrusting(server.certificate(), "--pg2-host"));
        options.addAll(
                List.of(
                        "--backup-standby",
                        "--pg2-host-type=tls",
                        "--pg2-host=" + server.host(),
                        "--pg2-host-port=" + server.port(),
                        "--pg2-host-config=" + server.configFile(),
                        "--pg2-path=" + server.dataDirectory(),
                        "--pg2-port=" + server.postgresPort(),
                        "--pg2-user=" + server.user(),
                        "--pg2-database=" + server.database(),
                        "--annotation=%s=%s".formatted(BackupEntry.STANDBY, standby.name())));
        return options;
    }

    /// pgBackRest would wait half an hour for a standby whose machine has failed. The member key of
    /// such a standby expires much earlier.
    private void runWhileAlive(BackupRunner backup, Member standby, List<String> options)
            throws BackupException, InterruptedException {
        var task =
                new FutureTask<>(() -> {
                    backup.run(options);
                    return true;
                });
        Thread thread = threads.start("standby-backup", task::run);
        try {
            while (!thread.join(CHECK_INTERVAL)) {
                if (cluster.lastView().member(standby.name()) == null) {
                    throw new BackupException(
                            "%s has become unreachable during the backup."
                                    .formatted(standby.name()));
                }
            }
            boolean _ = task.get();
        } catch (ExecutionException failure) {
            if (failure.getCause() instanceof BackupException cause) {
                throw new BackupException(standby.name() + ": " + cause.reason());
            }
            throw new IllegalStateException(failure);
        } finally {
            // No other backup may begin until this one has been killed.
            thread.interrupt();
            thread.join();
            var _ = send(standby, "DELETE", null, MemberClient.QUERY_TIMEOUT);
        }
    }

    private MemberResponse send(
            Member standby, String method, @Nullable String body, Duration timeout) {
        return cluster.members()
                .send(List.of(standby), method, StandbyServer.PATH, body, null, timeout)
                .getFirst();
    }
}
