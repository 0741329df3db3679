package io.tamada.features.backup.setup;

import io.tamada.core.cluster.ClusterConfig;
import io.tamada.dcs.codec.ClusterConfigCodec;
import io.tamada.features.backup.catalog.RepositoryNumber;
import io.tamada.features.backup.report.MemberReadiness;
import io.tamada.features.backup.repository.Repository;
import io.tamada.features.backup.repository.RepositorySecrets;
import io.tamada.features.backup.settings.BackupSettings;
import io.tamada.features.backup.settings.RepositorySettings;
import io.tamada.platform.settings.SettingDefinition;
import io.tamada.platform.settings.SettingType;
import io.tamada.platform.settings.SettingValues;
import io.tamada.postgres.config.ManagedArchiveCommand;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A repository that a node's file or environment names for [AutomaticSetup].
public record InitialBackupSettings(Repository repository, RepositorySecrets secrets) {

    private static final String SECTION = "tamada.backup.initial.";

    static final SettingDefinition<String> REPOSITORY =
            SettingDefinition.node(SECTION + "repository", BackupSettings.REPOSITORY.type())
                    .variable("TAMADA_BACKUP_REPOSITORY")
                    .describedAs(
                            "Names a directory, an `s3://BUCKET/PATH` or an `azure://ACCOUNT/CONTAINER/PATH` for backups. If the cluster has never had a repository, the leader sets this one up, as `tamada backup setup` does. Otherwise the section has no effect.");

    private static final SettingDefinition<String> S3_ENDPOINT =
            SettingDefinition.node(SECTION + "s3_endpoint", BackupSettings.S3_ENDPOINT.type())
                    .withDerivedDefault("Amazon S3 in the region")
                    .variable("TAMADA_BACKUP_S3_ENDPOINT")
                    .describedAs(
                            "Names the S3-compatible server of the initial repository. It must support HTTPS.");

    private static final SettingDefinition<String> S3_REGION =
            SettingDefinition.node(SECTION + "s3_region", BackupSettings.S3_REGION.type())
                    .withDefault(Repository.DEFAULT_REGION)
                    .variable("TAMADA_BACKUP_S3_REGION")
                    .describedAs("Names the S3 region of the initial repository.");

    private static final SettingDefinition<String> S3_URI_STYLE =
            SettingDefinition.node(SECTION + "s3_uri_style", BackupSettings.S3_URI_STYLE.type())
                    .withDerivedDefault("`path` with an endpoint, otherwise `host`")
                    .variable("TAMADA_BACKUP_S3_URI_STYLE")
                    .describedAs(
                            "Determines whether the S3 bucket of the initial repository is part of the host name or of the path.");

    private static final SettingDefinition<String> S3_CA_FILE =
            SettingDefinition.node(SECTION + "s3_ca_file", BackupSettings.S3_CA_FILE.type())
                    .withDerivedDefault("the system's CA certificates")
                    .variable("TAMADA_BACKUP_S3_CA_FILE")
                    .describedAs(
                            "Names the CA certificate that verifies the S3 server of the initial repository. The file must exist on every node.");

    private static final SettingDefinition<String> S3_KEY =
            SettingDefinition.node(SECTION + "s3_key", SettingType.TEXT)
                    .secret()
                    .variable(RepositorySecrets.S3_KEY_VARIABLE)
                    .describedAs("Specifies the S3 access key for the initial repository.");

    private static final SettingDefinition<String> S3_SECRET =
            SettingDefinition.node(SECTION + "s3_secret", SettingType.TEXT)
                    .secret()
                    .variable(RepositorySecrets.S3_SECRET_VARIABLE)
                    .describedAs("Specifies the S3 secret key for the initial repository.");

    private static final SettingDefinition<String> S3_KEY_TYPE =
            SettingDefinition.node(SECTION + "s3_key_type", BackupSettings.S3_KEY_TYPE.type())
                    .withDefault(Repository.SHARED_KEY)
                    .variable("TAMADA_BACKUP_S3_KEY_TYPE")
                    .describedAs(
                            "Determines how the nodes authenticate to S3 for the initial repository: with an access key, the role of the EC2 instance, a web identity token, or EKS Pod Identity.");

    private static final SettingDefinition<String> AZURE_KEY_TYPE =
            SettingDefinition.node(SECTION + "azure_key_type", BackupSettings.AZURE_KEY_TYPE.type())
                    .withDefault(Repository.SHARED_KEY)
                    .variable("TAMADA_BACKUP_AZURE_KEY_TYPE")
                    .describedAs(
                            "Determines how the nodes authenticate to Azure for the initial repository: with the account key, a shared access signature, or the machine's managed identity.");

    private static final SettingDefinition<String> AZURE_ENDPOINT =
            SettingDefinition.node(SECTION + "azure_endpoint", BackupSettings.AZURE_ENDPOINT.type())
                    .withDerivedDefault("`blob.core.windows.net`")
                    .variable("TAMADA_BACKUP_AZURE_ENDPOINT")
                    .describedAs(
                            "Names the domain or the server of Azure Blob Storage for the initial repository. It must support HTTPS.");

    private static final SettingDefinition<String> AZURE_URI_STYLE =
            SettingDefinition.node(
                            SECTION + "azure_uri_style", BackupSettings.AZURE_URI_STYLE.type())
                    .withDefault("host")
                    .variable("TAMADA_BACKUP_AZURE_URI_STYLE")
                    .describedAs(
                            "Determines whether the Azure account for the initial repository is part of the host name or of the path.");

    private static final SettingDefinition<String> AZURE_CA_FILE =
            SettingDefinition.node(SECTION + "azure_ca_file", BackupSettings.AZURE_CA_FILE.type())
                    .withDerivedDefault("the system's CA certificates")
                    .variable("TAMADA_BACKUP_AZURE_CA_FILE")
                    .describedAs(
                            "Names the CA certificate that verifies the Azure server for the initial repository. The file must exist on every node.");

    private static final SettingDefinition<String> AZURE_KEY =
            SettingDefinition.node(SECTION + "azure_key", SettingType.TEXT)
                    .secret()
                    .variable(RepositorySecrets.AZURE_KEY_VARIABLE)
                    .describedAs(
                            "Specifies the Azure account key or the shared access signature for the initial repository.");

    private static final SettingDefinition<String> PASSPHRASE =
            SettingDefinition.node(SECTION + "passphrase", SettingType.TEXT)
                    .secret()
                    .withDerivedDefault("no encryption")
                    .variable(RepositorySecrets.PASSPHRASE_VARIABLE)
                    .describedAs(
                            "Specifies the passphrase with which the initial repository is encrypted. Keep a copy outside the cluster.");

    /// This is a cluster setting, so that it is restored with the dynamic configuration after the
    /// loss of etcd.
    static final SettingDefinition<Boolean> AUTOMATIC_SETUP =
            SettingDefinition.cluster("tamada.backup.automatic_setup", SettingType.BOOLEAN)
                    .withDefault(true)
                    .protect()
                    .describedAs(
                            "Determines whether the leader of a cluster without a repository sets up the one that its setting `tamada.backup.initial.repository` names. `tamada backup disable` turns this off.");

    static final SettingDefinition<Boolean> SECOND_AUTOMATIC_SETUP =
            SettingDefinition.cluster(
                            RepositoryNumber.SECOND.key(AUTOMATIC_SETUP.key()), SettingType.BOOLEAN)
                    .withDefault(true)
                    .protect()
                    .describedAs(
                            "Determines whether the leader of a cluster with one repository adds the one that its setting `tamada.backup.initial.second_repository` names. `tamada backup disable --second` turns this off.");

    private static final String SECOND_PREFIX = "second_";

    private static final List<SettingDefinition<String>> OF_THE_FIRST =
            List.of(
                    REPOSITORY,
                    S3_ENDPOINT,
                    S3_REGION,
                    S3_URI_STYLE,
                    S3_CA_FILE,
                    S3_KEY,
                    S3_SECRET,
                    S3_KEY_TYPE,
                    AZURE_KEY_TYPE,
                    AZURE_ENDPOINT,
                    AZURE_URI_STYLE,
                    AZURE_CA_FILE,
                    AZURE_KEY,
                    PASSPHRASE);

    private static final List<SettingDefinition<String>> OF_THE_SECOND =
            OF_THE_FIRST.stream().map(InitialBackupSettings::ofSecond).toList();

    public static final List<SettingDefinition<?>> DEFINITIONS =
            Stream.of(OF_THE_FIRST, OF_THE_SECOND, List.of(AUTOMATIC_SETUP, SECOND_AUTOMATIC_SETUP))
                    .<SettingDefinition<?>>flatMap(List::stream)
                    .toList();

    private static SettingDefinition<String> ofSecond(SettingDefinition<String> first) {
        String name = SECOND_PREFIX + first.name();
        return new SettingDefinition<>(
                first.scope(),
                SECTION + name,
                first.type(),
                first.defaultValue(),
                first.defaultText(),
                first.effect(),
                List.of(RepositorySecrets.VARIABLE_PREFIX + name.toUpperCase(Locale.ROOT)),
                first.isProtected(),
                first.isSecret(),
                "Works like `%s`, for the second repository.".formatted(first.key()));
    }

    /// Returns null if the node does not name that repository. Settings that the repository does
    /// not use are ignored.
    public static @Nullable InitialBackupSettings of(
            RepositoryNumber number, SettingValues values) {
        boolean isFirst = number == RepositoryNumber.FIRST;
        Map<String, String> all =
                BackupSettings.byName(values, isFirst ? OF_THE_FIRST : OF_THE_SECOND);
        Function<String, @Nullable String> named =
                name -> all.get(isFirst ? name : SECOND_PREFIX + name);
        String location = named.apply(REPOSITORY.name());
        if (location == null) {
            return null;
        }
        Repository repository = Repository.of(location, named);
        return new InitialBackupSettings(repository, RepositorySecrets.of(repository, named));
    }

    /// Whether a cluster with this configuration has never had that repository, and can get it now.
    /// The managed `archive_command` remains if somebody has removed the first repository with
    /// `tamada config edit`.
    ///
    /// @param config the configuration as etcd has it.
    public static boolean appliesTo(RepositoryNumber number, ClusterConfig config) {
        SettingValues values = ClusterConfigCodec.values(config);
        boolean hasFirst = values.find(BackupSettings.REPOSITORY) != null;
        if (number == RepositoryNumber.SECOND) {
            return hasFirst
                    && RepositorySettings.repository(number, config) == null
                    && values.get(SECOND_AUTOMATIC_SETUP);
        }
        return !hasFirst
                && values.get(AUTOMATIC_SETUP)
                && !ManagedArchiveCommand.ARCHIVE.equals(
                        config.postgres().parameters().get("archive_command"));
    }

    /// Returns what prevents the setup on these members and what to do, or null if nothing does.
    @Nullable String obstacle(RepositoryNumber number, List<MemberReadiness> members) {
        String problem = secrets.problem(repository);
        if (problem != null) {
            String prefix = RepositorySecrets.VARIABLE_PREFIX;
            return (number == RepositoryNumber.FIRST
                            ? problem
                            : problem.replace(prefix, prefix + "SECOND_"))
                    + ".";
        }
        List<String> obstacles = SetupRules.obstacles(members, repository, true);
        if (!obstacles.isEmpty()) {
            return String.join(" ", obstacles);
        }
        if (!SetupRules.obstacles(members, repository, false).isEmpty()) {
            return "The cluster has an archive_command of your own. To replace it, run tamada backup setup --replace-archive-command.";
        }
        List<String> off = SetupRules.needRestart(members);
        return off.isEmpty()
                ? null
                : "archive_mode is off on %s, and turning it on requires a restart. Run tamada config edit -p archive_mode=on -p archive_command=/bin/true, and then tamada restart --rolling."
                        .formatted(String.join(", ", off));
    }
}
