package io.tamada.features.backup.setup;

import io.tamada.core.cluster.ClusterConfig;
import io.tamada.features.backup.catalog.RepositoryNumber;
import io.tamada.features.backup.report.MemberReadiness;
import io.tamada.features.backup.repository.Repository;
import io.tamada.features.backup.settings.BackupSettings;
import io.tamada.features.backup.settings.RepositorySettings;
import io.tamada.platform.settings.SettingDefinition;
import io.tamada.postgres.config.ManagedArchiveCommand;
import io.tamada.rest.api.ApiJson;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/// Decides whether the members allow backups to be set up, and which settings that requires.
public final class SetupRules {

    public static final String ARCHIVE_MODE = "postgresql.parameters.archive_mode";
    public static final String ARCHIVE_COMMAND = "postgresql.parameters.archive_command";
    public static final String ARCHIVE_TIMEOUT = "postgresql.parameters.archive_timeout";

    /// An idle cluster archives its latest commits after this many seconds at the latest.
    private static final int DEFAULT_ARCHIVE_TIMEOUT = 60;

    private SetupRules() {}

    /// Returns what prevents the setup, apart from `archive_mode`, in whole sentences.
    public static List<String> obstacles(
            List<MemberReadiness> members, Repository repository, boolean replaceCommand) {
        List<String> obstacles = new ArrayList<>();
        for (MemberReadiness member : members) {
            String unsupported = repository.whyUnsupported(member.pgbackrestMinor());
            if (member.problem() != null) {
                obstacles.add(member.member() + ": " + member.problem());
            } else if (unsupported != null) {
                obstacles.add(member.member() + ": " + unsupported);
            } else if (member.override() != null) {
                obstacles.add(
                        "%s: %s overrides the archive settings of the cluster. Remove it, and run tamada config reload."
                                .formatted(member.member(), member.override()));
            }
        }
        List<String> custom =
                names(members, it -> it.archiveCommand().equals(MemberReadiness.CUSTOM_COMMAND));
        if (!custom.isEmpty() && !replaceCommand) {
            obstacles.add(
                    "An archive_command of your own is in effect on %s. To replace it, which ends your present archive, add --replace-archive-command."
                            .formatted(String.join(", ", custom)));
        }
        return obstacles;
    }

    /// Returns the members whose server must be restarted with `archive_mode` on.
    public static List<String> needRestart(List<MemberReadiness> members) {
        return names(members, member -> member.archiveMode().equals("off"));
    }

    /// Returns the settings that make the cluster use a repository, for [DynamicConfigEditor].
    ///
    /// @param repository null to stop archiving and taking backups.
    public static ObjectNode repositorySettings(@Nullable Repository repository) {
        ObjectNode values = ApiJson.MAPPER.createObjectNode();
        put(values, BackupSettings.REPOSITORY, repository == null ? "" : repository.location());
        put(values, BackupSettings.CREDENTIALS, repository == null ? "" : repository.credentials());
        Map<String, String> storage = repository == null ? Map.of() : repository.settings();
        BackupSettings.STORAGE.forEach(it -> put(values, it, storage.getOrDefault(it.name(), "")));
        if (repository == null) {
            values.put(InitialBackupSettings.AUTOMATIC_SETUP.key(), false);
        }
        return values.put(
                ARCHIVE_COMMAND,
                repository == null ? ManagedArchiveCommand.NONE : ManagedArchiveCommand.ARCHIVE);
    }

    /// Returns the settings that make the cluster use a second repository.
    ///
    /// @param repository null to stop using it.
    public static ObjectNode secondSettings(@Nullable Repository repository) {
        ObjectNode values = ApiJson.MAPPER.createObjectNode();
        ObjectNode first = repositorySettings(repository);
        first.remove(ARCHIVE_COMMAND);
        first.forEachEntry((key, value) -> values.set(RepositoryNumber.SECOND.key(key), value));
        return values;
    }

    /// Returns what prevents the setup of one of two repositories, besides the [#obstacles].
    ///
    /// @param config not projected.
    public static List<String> twoRepositoryObstacles(
            RepositoryNumber repositoryNumber,
            @Nullable ClusterConfig config,
            List<MemberReadiness> members,
            Repository repository) {
        List<String> earlier =
                names(members, it -> it.problem() == null && it.pgbackrestMinor() == null);
        return Stream.of(
                        conflict(repositoryNumber, config, repository),
                        repositoryNumber == RepositoryNumber.FIRST || earlier.isEmpty()
                                ? null
                                : "A release of Tamada without a second repository runs on %s. Upgrade it."
                                        .formatted(String.join(", ", earlier)))
                .filter(Objects::nonNull)
                .toList();
    }

    /// Returns why the other repository excludes this one, or null. Two servers can have a bucket
    /// of the same name. [CreateStanzaStep] recognizes another name for the same storage.
    static @Nullable String conflict(
            RepositoryNumber number, @Nullable ClusterConfig config, Repository wanted) {
        Repository other = RepositorySettings.repository(number.other(), config);
        if (other == null) {
            return number == RepositoryNumber.SECOND
                    ? "A second repository needs a first one. Set that up without --second."
                    : null;
        }
        return other.location().equals(wanted.location())
                        && other.endpoint().equals(wanted.endpoint())
                ? "%s is already the other repository of the cluster.".formatted(wanted.location())
                : null;
    }

    /// Returns [#repositorySettings], and the parameters for archiving that are not set yet.
    ///
    /// @param present the values of [#ARCHIVE_MODE] and [#ARCHIVE_TIMEOUT].
    public static ObjectNode allSettings(Repository repository, JsonNode present) {
        ObjectNode values = repositorySettings(repository);
        if (!present.path(ARCHIVE_MODE).asString("").equals("always")) {
            values.put(ARCHIVE_MODE, "on");
        }
        if (!present.hasNonNull(ARCHIVE_TIMEOUT)) {
            values.put(ARCHIVE_TIMEOUT, DEFAULT_ARCHIVE_TIMEOUT);
        }
        return values;
    }

    private static void put(ObjectNode values, SettingDefinition<?> setting, String value) {
        var _ = value.isEmpty() ? values.putNull(setting.key()) : values.put(setting.key(), value);
    }

    private static List<String> names(
            List<MemberReadiness> members, Predicate<MemberReadiness> matches) {
        return members.stream().filter(matches).map(MemberReadiness::member).toList();
    }
}
