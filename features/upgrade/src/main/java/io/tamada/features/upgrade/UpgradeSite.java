package io.tamada.features.upgrade;

import io.tamada.core.cluster.ClusterConfig;
import io.tamada.core.loop.Snapshot;
import io.tamada.core.member.Member;
import io.tamada.core.member.MemberName;
import io.tamada.core.postgres.ControlData;
import io.tamada.core.postgres.LocalPostgres;
import io.tamada.features.api.ClusterAccess;
import io.tamada.features.api.FeatureContext;
import io.tamada.features.api.StoppedServer;
import io.tamada.features.backup.shared.UpgradeBackups;
import io.tamada.features.operations.OperationsFeature;
import io.tamada.features.operations.model.DurableOperation;
import io.tamada.postgres.files.StateDirectory;
import io.tamada.postgres.settings.InstanceSettings;
import io.tamada.postgres.settings.PostgresBinDirectory;
import io.tamada.postgres.sql.SqlFailure;
import io.tamada.postgres.sql.SqlSession;
import io.tamada.rest.api.ProblemException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/// Gives the steps of an upgrade access to this agent's server and files, and to the other
/// members.
record UpgradeSite(FeatureContext context) {

    MemberName name() {
        return context.settings().name();
    }

    InstanceSettings settings() {
        return context.server().settings();
    }

    /// Returns the dynamic configuration of the server, with the overrides of the node and of its
    /// role applied.
    ClusterConfig.PostgresSection effectiveConfiguration() throws IOException {
        Snapshot snapshot = context.snapshot();
        if (snapshot == null || snapshot.view() == null) {
            throw new IOException("The agent has not read the dynamic configuration yet.");
        }
        return snapshot.config().postgres().ofServer(!snapshot.postgres().isPrimary());
    }

    UpgradeDirectory directory() {
        return new UpgradeDirectory(settings().dataDirectory(), context.stateDirectory());
    }

    SortedMap<Integer, Path> installedVersions() {
        // The binaries that the data has selected may be in another place than those in PATH.
        Path configured = context.settings().postgresql().binaryDirectory();
        SortedMap<Integer, Path> all =
                PostgresBinDirectory.installed(
                        PostgresBinDirectory.directory(configured, System.getenv("PATH")));
        all.putAll(PostgresBinDirectory.installed(settings().binaries().directory()));
        return all;
    }

    Path binariesOf(int major) throws IOException {
        Path binaries = installedVersions().get(major);
        if (binaries == null) {
            throw new IOException("PostgreSQL %d is not installed on %s.".formatted(major, name()));
        }
        return binaries;
    }

    ClusterAccess cluster() {
        return context.cluster();
    }

    boolean isActive(String operation) throws IOException {
        try {
            DurableOperation found =
                    context.features().get(OperationsFeature.class).find(operation);
            return found != null && !found.state().isFinished();
        } catch (ProblemException unavailable) {
            throw new IOException(unavailable.problem().detail(), unavailable);
        }
    }

    boolean acceptsConnections() {
        Snapshot snapshot = context.snapshot();
        return snapshot != null && snapshot.postgres().status() != null;
    }

    /// Returns the control file as the HA loop has last seen it; null if there is no usable data.
    @Nullable ControlData control() {
        Snapshot snapshot = context.snapshot();
        return snapshot == null ? null : snapshot.postgres().control();
    }

    /// Returns the control file if the HA loop keeps the server stopped; otherwise null.
    @Nullable ControlData stoppedControl() {
        LocalPostgres stopped = new StoppedServer(context).state();
        return stopped == null ? null : stopped.control();
    }

    /// Connects to the local server as the superuser, without a limit for statements.
    SqlSession connect(String database) throws SqlFailure {
        SqlSession session = context.server().connect(database, UpgradeRules.LONG_TIMEOUT);
        try {
            session.execute("SET statement_timeout = 0");
            return session;
        } catch (SqlFailure failure) {
            session.close();
            throw failure;
        }
    }

    SqlSession connect() throws SqlFailure {
        return connect(context.server().sessions().database());
    }

    List<String> databases() throws SqlFailure {
        try (SqlSession session = connect()) {
            return session.column(
                    "SELECT datname FROM pg_catalog.pg_database WHERE datallowconn ORDER BY 1");
        }
    }

    UpgradeBackups backups() throws IOException {
        UpgradeBackups backups = context.features().find(UpgradeBackups.class);
        if (backups == null) {
            throw new IOException("The backup feature of %s is not running.".formatted(name()));
        }
        return backups;
    }

    /// @param major the version to report on; zero for none.
    MemberUpgradeReport ownReport(int major) throws IOException {
        SortedMap<Integer, Path> installed = installedVersions();
        Path binaries = installed.get(major);
        ControlData control = control();
        ControlData stopped = stoppedControl();
        return new MemberUpgradeReport(
                List.copyOf(installed.keySet()),
                binaries == null ? List.of() : PgUpgradeRun.extensions(binaries, major),
                binaries == null ? null : backups().whyUnsupported(major),
                major == 0 ? null : directory().layoutProblem(),
                Files.getFileStore(context.stateDirectory()).getUsableSpace(),
                control == null ? null : control.system().value(),
                stopped == null ? null : stopped.checkpoint().toString(),
                directory().keptSystems(),
                /* rehearses= */ true,
                new StateDirectory(context.stateDirectory()).copyRate());
    }

    /// Returns the reports of the members that have responded with one, by name.
    SortedMap<String, MemberUpgradeReport> reports(List<Member> members, int major) {
        return cluster()
                .members()
                .collect(
                        members,
                        MemberUpgradeReport.PATH + "?to=" + major,
                        MemberUpgradeReport.class);
    }
}
