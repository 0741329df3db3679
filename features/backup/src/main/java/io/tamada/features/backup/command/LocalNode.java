package io.tamada.features.backup.command;

import io.tamada.command.ApiClient;
import io.tamada.command.ApiResult;
import io.tamada.command.DcsOptions;
import io.tamada.command.DcsOptions.CommandException;
import io.tamada.command.MemberApi;
import io.tamada.command.OperatorCommand;
import io.tamada.command.ShellWord;
import io.tamada.config.AgentSettings;
import io.tamada.config.mapping.SettingsMapping;
import io.tamada.core.cluster.ClusterView;
import io.tamada.core.member.Member;
import io.tamada.core.postgres.Upstream;
import io.tamada.features.backup.catalog.Catalog;
import io.tamada.features.backup.catalog.RepositoryNumber;
import io.tamada.features.backup.catalog.WalMarker;
import io.tamada.features.backup.report.ArchiverStatus;
import io.tamada.features.backup.repository.BackupException;
import io.tamada.features.backup.repository.PgBackRest;
import io.tamada.features.backup.repository.PgBackRestConfig;
import io.tamada.features.backup.scratch.ArchivedMarker;
import io.tamada.features.backup.scratch.MemberConfigFile;
import io.tamada.features.backup.scratch.RepairedCatalog;
import io.tamada.platform.os.Privileges;
import io.tamada.postgres.server.Sessions;
import io.tamada.postgres.settings.InstanceSettings;
import io.tamada.postgres.sql.SqlFailure;
import io.tamada.postgres.sql.SqlSession;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Gives a command that runs on a node access to the repository and to the primary. The repository
/// can be reached without etcd, the agent or a primary.
///
/// @param cluster empty if etcd is unreachable.
/// @param secondApi asks the leader about the second repository; null if the first one is used.
record LocalNode(
        OperatorCommand command,
        InstanceSettings member,
        RepositoryNumber repositoryNumber,
        ClusterView cluster,
        @Nullable ApiClient secondApi) {

    /// Returns how a printed command begins, so that it works with the same configuration file.
    static String program(DcsOptions store) {
        Path file = store.place();
        return file == null || file.equals(DcsOptions.MACHINES_FILE)
                ? "tamada"
                : "tamada -c " + ShellWord.of(file.toAbsolutePath());
    }

    private static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration ARCHIVE_TIMEOUT = Duration.ofSeconds(60);

    /// Call this before [#dropPrivileges], because only root may be able to read the certificates
    /// for etcd.
    static LocalNode open(
            OperatorCommand command, DcsOptions store, RepositoryNumber repositoryNumber)
            throws CommandException {
        AgentSettings agent = store.requireAgent();
        Path binaries = SettingsMapping.binDirectory(agent);
        if (binaries == null) {
            throw CommandException.usage(
                    "postgresql.bin_dir: found no PostgreSQL, expected the directory of its binaries");
        }
        InstanceSettings member = SettingsMapping.postgres(() -> agent, binaries);
        Path configFile = MemberConfigFile.of(member, repositoryNumber);
        if (Files.notExists(configFile)) {
            throw new CommandException(
                    1,
                    "This member has no %s, because %s does not exist. See %s."
                            .formatted(
                                    repositoryNumber.noun(),
                                    configFile,
                                    repositoryNumber.command("backup status")));
        } else if (!Files.isReadable(configFile)) {
            throw new CommandException(
                    1, "Run this command as root, or as the owner of the data directory.");
        }
        try {
            return new LocalNode(
                    command,
                    member,
                    repositoryNumber,
                    DcsOptions.read(store.settings(), agent.scope()).view(),
                    repositoryNumber == RepositoryNumber.FIRST
                            ? null
                            : new ApiClient(new MemberApi(store.settings())));
        } catch (CommandException failure) {
            command.warn("The command continues without etcd. " + failure.getMessage());
            return new LocalNode(command, member, repositoryNumber, ClusterView.EMPTY, null);
        }
    }

    /// Makes a process of root continue as the owner of a directory.
    static void dropPrivileges(Path owned) throws CommandException {
        if (Privileges.dropFor(owned) instanceof Privileges.Refused(String reason)) {
            throw CommandException.usage(reason);
        }
    }

    PgBackRestConfig repository() throws IOException {
        return MemberConfigFile.parse(
                Files.readString(MemberConfigFile.of(member, repositoryNumber)),
                member.scope(),
                member.dataDirectory());
    }

    @Nullable Upstream leader() {
        Member leader = cluster.leaderMember();
        return leader == null ? null : Upstream.ofConnUrl(leader.connUrl());
    }

    /// Connects to the leader, or to the member's own server if no leader is known.
    ///
    /// @param database null for the database that the agent uses.
    SqlSession connect(@Nullable String database) throws SqlFailure {
        Sessions sessions = new Sessions(member);
        InstanceSettings.DatabaseRole role = member.roles().superuser();
        Upstream leader = leader();
        Member leaderMember = cluster.leaderMember();
        boolean isLocal = leaderMember != null && leaderMember.name().equals(member.memberName());
        if (leader == null || isLocal) {
            return database == null
                    ? SqlSession.local(sessions, role, RESPONSE_TIMEOUT)
                    : SqlSession.local(sessions, role, RESPONSE_TIMEOUT, database);
        }
        return database == null
                ? SqlSession.remote(sessions, leader, role, RESPONSE_TIMEOUT)
                : SqlSession.remote(sessions, leader, role, RESPONSE_TIMEOUT, database);
    }

    /// Makes the primary archive its latest WAL. Returns null, after a warning, if no primary is
    /// reachable, or if it does not archive the marker.
    @Nullable WalMarker writeMarker(String name, Consumer<String> progress)
            throws InterruptedException {
        String problem;
        try (SqlSession primary = connect(null)) {
            if ("f".equals(primary.value("SELECT pg_catalog.pg_is_in_recovery()"))) {
                progress.accept("Waiting for the primary to archive its latest WAL.\n");
                return repositoryNumber == RepositoryNumber.FIRST
                        ? ArchivedMarker.write(primary, name, ARCHIVE_TIMEOUT)
                        : ArchivedMarker.writeToSecond(
                                primary, name, ARCHIVE_TIMEOUT, this::secondArchiver);
            }
            problem = "No primary was found.";
        } catch (SqlFailure failure) {
            problem = "No primary is reachable: " + failure.getMessage();
        } catch (BackupException failure) {
            problem = failure.reason();
        }
        command.warn("Only the WAL that is already archived can be used. " + problem);
        return null;
    }

    /// @param marker the result of [#writeMarker].
    Catalog readCatalog(PgBackRest pgBackRest, @Nullable WalMarker marker)
            throws BackupException, InterruptedException {
        try (SqlSession primary = marker == null ? null : connect(null)) {
            return RepairedCatalog.read(pgBackRest, primary, marker);
        } catch (SqlFailure _) {
            return RepairedCatalog.read(pgBackRest, null, marker);
        }
    }

    private @Nullable ArchiverStatus secondArchiver() {
        Member leader = cluster.leaderMember();
        return leader != null
                        && secondApi != null
                        && secondApi.get(
                                        leader,
                                        repositoryNumber.path(ArchiverStatus.PATH),
                                        ArchiverStatus.class)
                                instanceof ApiResult.Succeeded(var status)
                ? status
                : null;
    }
}
