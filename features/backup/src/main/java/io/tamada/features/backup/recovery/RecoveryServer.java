package io.tamada.features.backup.recovery;

import io.tamada.features.backup.repository.BackupException;
import io.tamada.features.backup.repository.PgBackRest;
import io.tamada.platform.os.PosixKill;
import io.tamada.platform.process.CleanEnvironment;
import io.tamada.platform.process.ShortCommand;
import io.tamada.platform.process.Tool;
import io.tamada.platform.runtime.Deadline;
import io.tamada.postgres.files.PostmasterPid;
import io.tamada.postgres.server.InstanceProcesses;
import io.tamada.postgres.server.SessionSettings;
import io.tamada.postgres.sql.SqlFailure;
import io.tamada.postgres.sql.SqlSession;
import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Starts, queries and stops the PostgreSQL server of a [RecoverySite].
public final class RecoveryServer {

    private static final Duration POLL_INTERVAL = Duration.ofMillis(25);
    private static final Duration PROGRESS_INTERVAL = Duration.ofSeconds(10);
    private static final Duration QUERY_TIMEOUT = Duration.ofMinutes(5);
    private static final Duration QUIT_TIMEOUT = Duration.ofSeconds(10);

    /// The path of a Unix socket has at most 107 bytes.
    private static final int MAX_SOCKET_DIRECTORY_BYTES = 90;

    private final RecoverySite site;
    private final int major;
    private @Nullable Tool process;
    private String database;

    public RecoveryServer(RecoverySite site, int major) {
        this.site = site;
        this.major = major;
        var member = site.member();
        this.database = member == null ? "postgres" : member.localAccess().database();
    }

    /// Starts the server, and feeds its log until the recovery has ended, waits for a higher limit,
    /// or the server has exited.
    ///
    /// @param progress receives a sentence from time to time.
    void run(RecoveryLog log, Consumer<String> progress) throws IOException, InterruptedException {
        Tool server = start(command(List.of()), Map.of(), site.log());
        process = server;
        var line = new ByteArrayOutputStream();
        Deadline nextReport = Deadline.after(PROGRESS_INTERVAL);
        try (InputStream in = new BufferedInputStream(Files.newInputStream(site.log()))) {
            boolean hasExited = false;
            while (!hasExited && !log.hasEnded() && !log.lacksLimit()) {
                hasExited = server.await(POLL_INTERVAL);
                for (int next = in.read(); next >= 0; next = in.read()) {
                    if (next == '\n') {
                        log.add(line.toString(StandardCharsets.UTF_8));
                        line.reset();
                    } else {
                        line.write(next);
                    }
                }
                if (nextReport.hasPassed() && log.lastRestored() != null) {
                    nextReport = Deadline.after(PROGRESS_INTERVAL);
                    progress.accept("Replaying the WAL segment %s.".formatted(log.lastRestored()));
                }
            }
        }
    }

    private List<String> command(List<String> mode) {
        List<String> line = new ArrayList<>(List.of(site.binary("postgres")));
        line.addAll(mode);
        line.addAll(List.of("-D", site.data().toString()));
        // This also applies to the errors in the configuration file.
        line.add("--log_line_prefix=");
        line.add("--config_file=" + site.configDirectory().resolve("postgresql.conf"));
        return line;
    }

    /// Starts a program as the owner of the data, and with the priority of the purpose.
    public Tool start(List<String> command, Map<String, String> variables, Path output)
            throws IOException {
        List<String> line = new ArrayList<>(ShortCommand.as(site.owner()));
        if (!site.purpose().survivesCaller()) {
            // SIGQUIT is the immediate shutdown of PostgreSQL. It is sent when this thread ends.
            line.addAll(List.of("setpriv", "--pdeathsig", "QUIT"));
        }
        if (site.purpose().hasLowPriority()) {
            // If memory runs out, the kernel kills these processes before those of the member.
            line.addAll(List.of("choom", "-n", "1000", "--", "nice", "-n", "10"));
            line.addAll(List.of("ionice", "-t", "-c", "2", "-n", "7"));
        }
        line.addAll(command);
        Map<String, String> environment = CleanEnvironment.forTool();
        PgBackRest.removeOverrides(environment);
        environment.putAll(variables);
        return Tool.start(line, environment, site.pgBackRest().workDirectory(), output);
    }

    /// Finds a database in which the site's superuser can log in. The agent's database may not have
    /// existed at the target.
    ///
    /// @return the last failure; null if a login has succeeded.
    public @Nullable SqlFailure chooseDatabase() {
        SqlFailure failure = null;
        for (String candidate : List.of(database, "postgres", "template1")) {
            try (SqlSession _ = connect(candidate)) {
                database = candidate;
                return null;
            } catch (SqlFailure refused) {
                failure = refused;
            }
        }
        return failure;
    }

    /// Makes the site's role a superuser in single-user mode, which needs no existing role. The
    /// server must be stopped.
    void provideSuperuser() throws IOException {
        List<String> line = new ArrayList<>(ShortCommand.as(site.owner()));
        line.addAll(command(List.of("--single")));
        line.add("template1");
        String role = SqlSession.identifier(site.superuser());
        // The second statement fails harmlessly if the role exists.
        String _ =
                ShortCommand.run(
                        line,
                        "SET default_transaction_read_only = off\nCREATE ROLE %s\nALTER ROLE %<s LOGIN SUPERUSER\n"
                                .formatted(role));
    }

    public SqlSession connect() throws SqlFailure {
        return connect(database);
    }

    public SqlSession connect(String databaseName) throws SqlFailure {
        return SqlSession.overSocket(
                Path.of(host()),
                Integer.toString(RecoveryParameters.PORT),
                databaseName,
                site.superuser(),
                sessionOptions(),
                QUERY_TIMEOUT);
    }

    /// Returns the options with which no setting, library or login trigger of the user affects a
    /// superuser's session.
    public String sessionOptions() {
        return SessionSettings.withoutUsersCode(major);
    }

    public RecoverySite site() {
        return site;
    }

    public int major() {
        return major;
    }

    /// Returns a database that accepts connections.
    public String database() {
        return database;
    }

    /// Returns the directory of the Unix socket. If libpq cannot use the name of the data
    /// directory, it is named as the working directory of the postmaster.
    public String host() {
        String data = site.data().toString();
        return data.getBytes(StandardCharsets.UTF_8).length > MAX_SOCKET_DIRECTORY_BYTES
                        || data.contains(",")
                ? "/proc/" + postmaster(site.data()) + "/cwd"
                : data;
    }

    /// Shuts the server down cleanly.
    void stop() throws BackupException, IOException, InterruptedException {
        Tool server = process;
        if (server != null) {
            var _ = PosixKill.signal(server.pid(), PosixKill.SIGINT);
            if (!server.await(PgBackRest.LONG_TIMEOUT) || !server.result().succeeded()) {
                throw new BackupException(
                        "PostgreSQL has failed after the recovery: " + server.result().lastLines());
            }
        }
    }

    /// Ends the server at once, also in a thread that has been interrupted.
    void kill() throws BackupException {
        try {
            kill(site.data());
        } finally {
            // A server that has only just started is not in its data directory yet.
            if (process != null) {
                process.kill();
            }
        }
    }

    /// Requests an immediate shutdown first, because SIGKILL leaves shared memory behind.
    public static void kill(Path data) throws BackupException {
        InstanceProcesses processes = new InstanceProcesses(data);
        processes.postmaster(postmaster(data));
        var signalled = processes.signalPostmaster(PosixKill.SIGQUIT);
        Deadline deadline = Deadline.after(QUIT_TIMEOUT);
        while (signalled != PosixKill.SignalResult.NO_SUCH_PROCESS
                && !processes.find().isEmpty()
                && !deadline.hasPassed()) {
            LockSupport.parkNanos(POLL_INTERVAL.toNanos());
        }
        if (!processes.killAll()) {
            throw new BackupException("The server in " + data + " cannot be stopped.");
        }
    }

    private static long postmaster(Path data) {
        try {
            return PostmasterPid.holder(data);
        } catch (IOException _) {
            return 0;
        }
    }
}
