package io.tamada.features.backup.member;

import io.tamada.config.AgentSettings;
import io.tamada.core.cluster.ClusterConfig;
import io.tamada.core.cluster.ConfiguredRole;
import io.tamada.features.backup.report.MemberReadiness;
import io.tamada.features.backup.repository.BackupException;
import io.tamada.platform.runtime.Deadline;
import io.tamada.postgres.config.ManagedArchiveCommand;
import io.tamada.postgres.sql.SqlFailure;
import io.tamada.postgres.sql.SqlRow;
import io.tamada.postgres.sql.SqlSession;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Determines the [MemberReadiness] of this member. The endpoint needs no credentials, so a result
/// is reused for a moment.
public final class ReadinessProbe {

    private static final Duration MAX_AGE = Duration.ofMillis(500);
    private static final Duration QUERY_TIMEOUT = Duration.ofSeconds(2);

    /// `SHOW archive_command` hides the command while `archive_mode` is off.
    private static final String QUERY =
            """
            SELECT pg_catalog.current_setting('archive_mode'),
                   coalesce(nullif(pg_catalog.current_setting('archive_command'), '(disabled)'),
                            (SELECT setting FROM pg_catalog.pg_file_settings WHERE name = 'archive_command'
                             ORDER BY seqno DESC LIMIT 1), ''),
                   coalesce(pg_catalog.current_setting('archive_library', true), ''),
                   (SELECT min(name) FROM pg_catalog.pg_file_settings
                    WHERE name IN ('archive_command', 'archive_mode') AND sourcefile LIKE '%/postgresql.auto.conf')
            """;

    private final Supplier<AgentSettings> agentSettings;
    private final Supplier<ClusterConfig> config;
    private final MemberServer localServer;
    private final LocalRepository localRepository;

    private @Nullable MemberReadiness latest;
    private Deadline expiry = Deadline.PASSED;

    public ReadinessProbe(
            Supplier<AgentSettings> agentSettings,
            Supplier<ClusterConfig> config,
            MemberServer localServer,
            LocalRepository localRepository) {
        this.agentSettings = agentSettings;
        this.config = config;
        this.localServer = localServer;
        this.localRepository = localRepository;
    }

    public synchronized MemberReadiness get() {
        MemberReadiness result = latest;
        if (result == null || expiry.hasPassed()) {
            result = probe();
            latest = result;
            expiry = Deadline.after(MAX_AGE);
        }
        return result;
    }

    private MemberReadiness probe() {
        String problem;
        try (SqlSession connection = localServer.connect(QUERY_TIMEOUT)) {
            int minor = localRepository.program().minor();
            SqlRow row = connection.row(QUERY);
            return new MemberReadiness(
                    agentSettings.get().name().value(),
                    null,
                    row.text(1),
                    classify(row.text(2)),
                    override(row.text(3), row.textOrNull(4)),
                    minor);
        } catch (SqlFailure failure) {
            problem = "PostgreSQL does not accept the agent's connection: " + failure.getMessage();
        } catch (BackupException failure) {
            problem = failure.reason();
        }
        return new MemberReadiness(agentSettings.get().name().value(), problem, "", "", null, null);
    }

    private String classify(String command) {
        String managed =
                ManagedArchiveCommand.resolve(
                        ManagedArchiveCommand.ARCHIVE, localServer.settings().stateDirectory());
        if (command.equals(managed)) {
            return MemberReadiness.MANAGED_COMMAND;
        }
        return ManagedArchiveCommand.isNone(command)
                ? MemberReadiness.NO_COMMAND
                : MemberReadiness.CUSTOM_COMMAND;
    }

    private @Nullable String override(String library, @Nullable String altered) {
        if (!library.isEmpty()) {
            return "archive_library";
        }
        if (altered != null) {
            return altered + " in postgresql.auto.conf (ALTER SYSTEM)";
        }
        String local = overriding(agentSettings.get().postgresql().parameters());
        if (local != null) {
            return "postgresql.parameters.%s in the node's configuration file".formatted(local);
        }
        for (ConfiguredRole role : ConfiguredRole.values()) {
            String name = overriding(config.get().postgres().byRole().parametersOf(role));
            if (name != null) {
                return role.keyOf("postgresql.parameters") + "." + name;
            }
        }
        return null;
    }

    /// Returns the name of a parameter that keeps the managed `archive_command` from running.
    private static @Nullable String overriding(Map<String, String> parameters) {
        for (String name : parameters.keySet()) {
            boolean isOff = List.of("off", "false").contains(parameters.get(name));
            if (name.equalsIgnoreCase("archive_command")
                    || (name.equalsIgnoreCase("archive_mode") && isOff)) {
                return name;
            }
        }
        return null;
    }
}
