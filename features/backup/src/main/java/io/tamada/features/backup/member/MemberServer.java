package io.tamada.features.backup.member;

import io.tamada.core.loop.Snapshot;
import io.tamada.core.postgres.ServerStatus;
import io.tamada.core.postgres.Upstream;
import io.tamada.core.wal.Lsn;
import io.tamada.features.api.LocalInstance;
import io.tamada.features.backup.catalog.Ancestry;
import io.tamada.features.backup.owner.OwnerRules;
import io.tamada.features.backup.repository.BackupException;
import io.tamada.features.backup.repository.PgBackRest;
import io.tamada.platform.files.DurableFiles;
import io.tamada.postgres.server.SessionSettings;
import io.tamada.postgres.server.Sessions;
import io.tamada.postgres.settings.InstanceSettings;
import io.tamada.postgres.sql.SqlFailure;
import io.tamada.postgres.sql.SqlRow;
import io.tamada.postgres.sql.SqlSession;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Queries the PostgreSQL server of this member, and connects pgBackRest to it. Any thread may use
/// it. Tests override the methods that query the server.
public class MemberServer {

    /// The environment variables that correspond to connection options of libpq.
    private static final Map<String, String> LIBPQ_VARIABLES =
            Map.of(
                    "sslmode", "PGSSLMODE",
                    "sslcert", "PGSSLCERT",
                    "sslkey", "PGSSLKEY",
                    "sslrootcert", "PGSSLROOTCERT",
                    "sslcrl", "PGSSLCRL",
                    "sslcrldir", "PGSSLCRLDIR",
                    "gssencmode", "PGGSSENCMODE",
                    "channel_binding", "PGCHANNELBINDING");

    private static final String POSITION =
            """
            SELECT system_identifier, pg_catalog.pg_current_wal_insert_lsn()::text,
                   pg_catalog.pg_walfile_name(pg_catalog.pg_current_wal_insert_lsn())
            FROM pg_catalog.pg_control_system()
            """;

    private final LocalInstance instance;
    private final Supplier<@Nullable Snapshot> snapshots;

    public MemberServer(LocalInstance instance, Supplier<@Nullable Snapshot> snapshots) {
        this.instance = instance;
        this.snapshots = snapshots;
    }

    public InstanceSettings settings() {
        return instance.settings();
    }

    /// Returns the status of the server as the HA loop has last read it, or null.
    public @Nullable ServerStatus status() {
        Snapshot snapshot = snapshots.get();
        return snapshot == null ? null : snapshot.postgres().status();
    }

    /// Returns the version of the data directory, or 0 if it has none.
    public int postgresMajor() throws BackupException {
        Path versionFile = settings().dataDirectory().resolve("PG_VERSION");
        try {
            String version =
                    Objects.requireNonNullElse(DurableFiles.readOrNull(versionFile), "").strip();
            return version.matches("\\d{1,3}") ? Integer.parseInt(version) : 0;
        } catch (IOException failure) {
            throw new BackupException("%s cannot be read: %s".formatted(versionFile, failure));
        }
    }

    /// Returns when the running server last created or dropped a tablespace, or null if it has not.
    /// An earlier change of the directory can also be that of a clone or a restore.
    public @Nullable Instant lastTablespaceChange() {
        Path data = settings().dataDirectory();
        // The time of a missing file is 0.
        long started = data.resolve("postmaster.opts").toFile().lastModified();
        long changed = data.resolve("pg_tblspc").toFile().lastModified();
        return started != 0 && changed > started ? Instant.ofEpochMilli(changed) : null;
    }

    /// Runs a command of pgBackRest that connects to the local server, in the way in which the
    /// agent connects.
    public String runConnected(PgBackRest pgBackRest, Duration timeout, List<String> arguments)
            throws BackupException, InterruptedException {
        Sessions sessions = instance.sessions();
        InstanceSettings.DatabaseRole role = settings().roles().superuser();
        Upstream server = sessions.localPlace();
        List<String> all = new ArrayList<>(arguments);
        all.add("--pg1-port=" + server.port());
        all.add("--pg1-user=" + role.name());
        all.add("--pg1-database=" + sessions.database());
        return pgBackRest.withVariables(connectionVariables()).run(timeout, all);
    }

    /// pgBackRest has no option for a host or a password, but libpq reads them from the
    /// environment.
    public Map<String, String> connectionVariables() throws BackupException {
        InstanceSettings.DatabaseRole role = settings().roles().superuser();
        Map<String, String> variables = new HashMap<>();
        LIBPQ_VARIABLES.forEach((option, variable) -> {
            String value = role.options().get(option);
            if (value != null) {
                variables.put(variable, value);
            }
        });
        // A certificate rarely names the loopback address.
        var _ = variables.replace("PGSSLMODE", "verify-full", "verify-ca");
        variables.put("PGHOST", instance.sessions().localPlace().host());
        variables.put("PGOPTIONS", SessionSettings.of(postgresMajor()));
        if (role.password() != null) {
            variables.put("PGPASSWORD", role.password());
        }
        return variables;
    }

    /// Connects to the local server as the superuser.
    public SqlSession connect(Duration responseTimeout) throws SqlFailure {
        return SqlSession.local(
                instance.sessions(), settings().roles().superuser(), responseTimeout);
    }

    /// Like [#connect], for work that is repeated all day while the server is running.
    public SqlSession connectPeriodically(Duration responseTimeout) throws SqlFailure {
        return SqlSession.periodic(
                instance.sessions(), settings().roles().superuser(), responseTimeout);
    }

    /// Returns the size of a WAL segment of the local server, in bytes.
    public String segmentSize() throws BackupException {
        try (SqlSession connection = connect(Duration.ofSeconds(5))) {
            return Objects.requireNonNull(
                    connection.value(
                            "SELECT setting FROM pg_catalog.pg_settings WHERE name = 'wal_segment_size'"));
        } catch (SqlFailure failure) {
            throw new BackupException("PostgreSQL cannot be queried: " + failure.getMessage());
        }
    }

    /// Describes the local server, which must be a primary.
    protected OwnerRules.Applicant applicant(boolean hasWritten) throws BackupException {
        Path wal = settings().dataDirectory().resolve("pg_wal");
        try (SqlSession connection = connect(Duration.ofSeconds(5))) {
            SqlRow row = connection.row(POSITION);
            int timeline = Integer.parseUnsignedInt(row.text(3), 0, 8, 16);
            String history = DurableFiles.readOrNull(wal.resolve(Ancestry.fileName(timeline)));
            return new OwnerRules.Applicant(
                    row.text(1),
                    Objects.requireNonNullElse(
                            Ancestry.parse(timeline, Objects.requireNonNullElse(history, "")),
                            new Ancestry(timeline, List.of())),
                    Lsn.parse(row.text(2)),
                    hasWritten);
        } catch (SqlFailure | IOException failure) {
            throw new BackupException("PostgreSQL cannot be queried: " + failure.getMessage());
        }
    }
}
