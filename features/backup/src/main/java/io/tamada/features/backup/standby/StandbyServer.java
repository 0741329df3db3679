package io.tamada.features.backup.standby;

import io.tamada.config.RestSettings;
import io.tamada.core.loop.Snapshot;
import io.tamada.core.net.HostPort;
import io.tamada.core.postgres.ServerStatus;
import io.tamada.core.time.Monotonic;
import io.tamada.features.api.FeatureContext;
import io.tamada.features.backup.member.LocalRepository;
import io.tamada.features.backup.member.MemberServer;
import io.tamada.features.backup.member.RepositoryConfig;
import io.tamada.features.backup.repository.BackupException;
import io.tamada.features.backup.repository.PgBackRest;
import io.tamada.platform.files.DurableFiles;
import io.tamada.platform.process.Tool;
import io.tamada.platform.runtime.Deadline;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Runs pgBackRest's TLS server on a standby while the leader takes a backup.
public final class StandbyServer {

    public static final String PATH = "/v1/backups/standby-server";

    private static final Logger LOG = LoggerFactory.getLogger(StandbyServer.class);
    private static final Duration START_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration CHECK_INTERVAL = Duration.ofSeconds(1);

    /// A leader that has failed cannot stop the server. It stops after this time without a client.
    private static final Duration IDLE_TIMEOUT = Duration.ofMinutes(1);

    /// Asks a standby to serve its files.
    ///
    /// @param certificate the certificate of the only client that is accepted, in PEM format.
    /// @param pgbackrestVersion the leader's version of pgBackRest.
    public record StandbyServerRequest(String certificate, String pgbackrestVersion) {}

    /// Describes how the leader reaches the files and the server of a standby.
    ///
    /// @param certificate the certificate of the TLS server, in PEM format.
    /// @param configFile the standby's configuration file of pgBackRest.
    public record StandbyServerDetails(
            String certificate,
            String host,
            int port,
            String configFile,
            String dataDirectory,
            int postgresPort,
            String user,
            String database) {}

    private final FeatureContext context;
    private final RepositoryConfig config;
    private final MemberServer localServer;
    private final LocalRepository localRepository;
    private @Nullable Thread running;

    public StandbyServer(
            FeatureContext context,
            RepositoryConfig config,
            MemberServer localServer,
            LocalRepository localRepository) {
        this.context = context;
        this.config = config;
        this.localServer = localServer;
        this.localRepository = localRepository;
    }

    /// Starts the server in place of an earlier one, and returns when it accepts connections.
    public synchronized StandbyServerDetails start(StandbyServerRequest request)
            throws BackupException, InterruptedException {
        if (!StandbySettings.isEnabled(config.clusterConfig())) {
            throw new BackupException(StandbySettings.ENABLED.key() + " is off.");
        } else if (!isStandby()) {
            throw new BackupException("Its server is not running as a standby.");
        } else if (isDelayed()) {
            throw new BackupException("It is a delayed standby (recovery_min_apply_delay).");
        }
        // The package may have been updated since this member was configured.
        String version = localRepository.program().version();
        if (!version.equals(request.pgbackrestVersion())) {
            throw new BackupException(
                    "It has pgBackRest %s, which differs from the leader's version."
                            .formatted(version));
        }
        stop();
        PgBackRest pgBackRest = localRepository.pgBackRest();
        RestSettings rest = context.settings().rest();
        String host = rest.connectAddress().host();
        int port = StandbySettings.port(config.clusterConfig());
        try {
            var tls =
                    SessionCertificate.create(
                            pgBackRest.workDirectory().resolve("standby-server"), host);
            List<String> options =
                    new ArrayList<>(tls.optionsTrusting(request.certificate(), "--tls-server"));
            String listen = rest.listen().host().equals("*") ? "0.0.0.0" : rest.listen().host();
            options.add("--tls-server-address=" + listen);
            options.add("--tls-server-port=" + port);
            options.add(
                    "--tls-server-auth=%s=%s"
                            .formatted(SessionCertificate.NAME, pgBackRest.config().stanza()));
            var details =
                    new StandbyServerDetails(
                            tls.text(),
                            host,
                            port,
                            pgBackRest.configFile().toString(),
                            pgBackRest.config().dataDirectory().toString(),
                            context.server().sessions().localPlace().port(),
                            localServer.settings().roles().superuser().name(),
                            context.server().sessions().database());
            PgBackRest connected =
                    pgBackRest.withLowPriority().withVariables(localServer.connectionVariables());
            var started = new CompletableFuture<Void>();
            running =
                    context.threads()
                            .start(
                                    "standby-server",
                                    () ->
                                            serve(
                                                    connected,
                                                    options,
                                                    tls.directory(),
                                                    new HostPort(listen, port),
                                                    started));
            started.get();
            return details;
        } catch (IOException failure) {
            throw new BackupException("Its certificate cannot be created: " + failure.getMessage());
        } catch (ExecutionException failure) {
            throw new BackupException(
                    "The TLS server of pgBackRest cannot be started: "
                            + Objects.requireNonNull(failure.getCause()).getMessage());
        }
    }

    public synchronized void stop() throws InterruptedException {
        Thread thread = running;
        if (thread != null) {
            thread.interrupt();
            boolean _ = thread.join(START_TIMEOUT);
            running = null;
        }
    }

    /// The server dies with the thread that has started it, so this thread waits for it.
    private void serve(
            PgBackRest pgBackRest,
            List<String> options,
            Path directory,
            HostPort address,
            CompletableFuture<Void> started)
            throws IOException, InterruptedException {
        Tool server = null;
        try {
            if (accepts(address)) {
                throw new IOException(
                        "another program listens on port %d, so change %s."
                                .formatted(address.port(), StandbySettings.PORT.key()));
            }
            server = pgBackRest.startServer(options, directory.resolve("output"));
            Deadline deadline = Deadline.after(START_TIMEOUT, context.clock());
            while (!accepts(address)) {
                if (server.await(Duration.ofMillis(20))) {
                    throw new IOException(pgBackRest.summarize(server.outputText()));
                } else if (deadline.hasPassed()) {
                    throw new IOException("it does not accept connections on " + address);
                }
            }
            LOG.info("Serving the files of this standby on {} for a backup", address);
            started.complete(null);
            awaitEnd(server);
        } catch (IOException failure) {
            started.completeExceptionally(failure);
        } finally {
            started.completeExceptionally(new IOException("it was interrupted"));
            if (server != null) {
                server.kill();
                boolean _ = server.await(START_TIMEOUT);
            }
            DurableFiles.deleteTree(directory);
        }
    }

    /// The files of a member that is promoted, rewound or re-cloned must not enter the backup.
    private void awaitEnd(Tool server) throws InterruptedException {
        Monotonic usedAt = context.clock().now();
        while (!server.await(CHECK_INTERVAL)
                && isStandby()
                && context.clock().now().isBefore(usedAt.plus(IDLE_TIMEOUT))) {
            if (ProcessHandle.of(server.pid()).stream()
                    .flatMap(ProcessHandle::children)
                    .findAny()
                    .isPresent()) {
                usedAt = context.clock().now();
            }
        }
    }

    private boolean isStandby() {
        ServerStatus status = localServer.status();
        return status != null && status.inRecovery();
    }

    /// A backup would wait for the whole delay, because pgBackRest has no timeout for a replay that
    /// makes progress.
    private boolean isDelayed() {
        Snapshot snapshot = context.snapshot();
        return snapshot != null && snapshot.postgres().recoveryProgress().applyDelay().isPositive();
    }

    private static boolean accepts(HostPort address) {
        try (Socket socket = new Socket()) {
            socket.connect(new InetSocketAddress(address.host(), address.port()), 1000);
            return true;
        } catch (IOException _) {
            return false;
        }
    }
}
