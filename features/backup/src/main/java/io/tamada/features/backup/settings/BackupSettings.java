package io.tamada.features.backup.settings;

import io.tamada.core.cluster.ClusterConfig;
import io.tamada.dcs.codec.ClusterConfigCodec;
import io.tamada.features.backup.repository.Repository;
import io.tamada.features.backup.repository.StorageType;
import io.tamada.platform.settings.RetentionSetting;
import io.tamada.platform.settings.SettingDefinition;
import io.tamada.platform.settings.SettingType;
import io.tamada.platform.settings.SettingValues;
import io.tamada.platform.settings.TimeZoneSetting;
import java.time.Duration;
import java.time.ZoneId;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The settings of backups that are in effect.
///
/// @param repository null if backups are not configured.
/// @param processes the number of processes of a backup or a restore.
public record BackupSettings(
        @Nullable Repository repository,
        String schedule,
        String fullSchedule,
        ZoneId timeZone,
        Duration retention,
        int processes) {

    private static final SettingType<String> CRON =
            SettingType.checkedText(
                    "cron schedule",
                    "off, or the five fields of a crontab such as \"0 2 * * *\"",
                    CronSchedule::isValid);

    public static final SettingDefinition<String> REPOSITORY =
            SettingDefinition.cluster(
                            "tamada.backup.repository",
                            SettingType.checkedText(
                                    "path or URL",
                                    Repository.EXPECTED_LOCATION,
                                    Repository::isLocation))
                    .protect()
                    .describedAs(
                            "Names the directory, the `s3://BUCKET/PATH` or the `azure://ACCOUNT/CONTAINER/PATH` that holds the backups and the WAL archive. Set it with `tamada backup setup`, which also prepares the repository.");

    public static final SettingDefinition<String> S3_ENDPOINT =
            SettingDefinition.cluster(
                            "tamada.backup.s3_endpoint",
                            SettingType.checkedText(
                                    "host:port",
                                    Repository.EXPECTED_ENDPOINT,
                                    Repository::isEndpoint))
                    .withDerivedDefault("Amazon S3 in the region")
                    .protect()
                    .describedAs(
                            "Names the server of an S3-compatible store. It must support HTTPS.");

    public static final SettingDefinition<String> S3_REGION =
            SettingDefinition.cluster(
                            "tamada.backup.s3_region",
                            SettingType.checkedText(
                                    "text", "a name such as us-east-1", Repository::isRegion))
                    .withDefault(Repository.DEFAULT_REGION)
                    .protect()
                    .describedAs("Names the region of the S3 bucket.");

    public static final SettingDefinition<String> S3_URI_STYLE =
            SettingDefinition.cluster(
                            "tamada.backup.s3_uri_style", SettingType.words("host", "path"))
                    .withDefault("host")
                    .protect()
                    .describedAs(
                            "Determines whether the name of the S3 bucket is part of the host name or of the path.");

    public static final SettingDefinition<String> S3_CA_FILE =
            SettingDefinition.cluster(
                            "tamada.backup.s3_ca_file",
                            SettingType.checkedText(
                                    "path", "an absolute path", Repository::isAbsolutePath))
                    .withDerivedDefault("the system's CA certificates")
                    .protect()
                    .describedAs(
                            "Names the CA certificate that verifies the S3 server. The file must exist on every node.");

    public static final SettingDefinition<String> S3_KEY_TYPE =
            SettingDefinition.cluster("tamada.backup.s3_key_type", keyType(StorageType.S3))
                    .withDefault(Repository.SHARED_KEY)
                    .protect()
                    .describedAs(
                            "Determines how the nodes authenticate to S3: with an access key, the role of the EC2 instance, a web identity token, or EKS Pod Identity.");

    public static final SettingDefinition<String> AZURE_KEY_TYPE =
            SettingDefinition.cluster("tamada.backup.azure_key_type", keyType(StorageType.AZURE))
                    .withDefault(Repository.SHARED_KEY)
                    .protect()
                    .describedAs(
                            "Determines how the nodes authenticate to Azure: with the account key, a shared access signature, or the machine's managed identity.");

    public static final SettingDefinition<String> AZURE_ENDPOINT =
            SettingDefinition.cluster("tamada.backup.azure_endpoint", S3_ENDPOINT.type())
                    .withDerivedDefault("`blob.core.windows.net`")
                    .protect()
                    .describedAs(
                            "Names the domain or the server of Azure Blob Storage. It must support HTTPS.");

    public static final SettingDefinition<String> AZURE_URI_STYLE =
            SettingDefinition.cluster("tamada.backup.azure_uri_style", S3_URI_STYLE.type())
                    .withDefault("host")
                    .protect()
                    .describedAs(
                            "Determines whether the Azure account is part of the host name or of the path.");

    public static final SettingDefinition<String> AZURE_CA_FILE =
            SettingDefinition.cluster("tamada.backup.azure_ca_file", S3_CA_FILE.type())
                    .withDerivedDefault("the system's CA certificates")
                    .protect()
                    .describedAs(
                            "Names the CA certificate that verifies the Azure server. The file must exist on every node.");

    /// The settings that [Repository#of] reads.
    public static final List<SettingDefinition<String>> STORAGE =
            List.of(
                    S3_ENDPOINT,
                    S3_REGION,
                    S3_URI_STYLE,
                    S3_CA_FILE,
                    S3_KEY_TYPE,
                    AZURE_KEY_TYPE,
                    AZURE_ENDPOINT,
                    AZURE_URI_STYLE,
                    AZURE_CA_FILE);

    public static final SettingDefinition<String> CREDENTIALS =
            SettingDefinition.cluster("tamada.backup.credentials", SettingType.TEXT)
                    .protect()
                    .describedAs(
                            "Names the entry of the secret store that holds the keys of the repository and the passphrase. `tamada backup setup` sets it. The name is not a secret.");

    public static final SettingDefinition<String> SCHEDULE =
            SettingDefinition.cluster("tamada.backup.schedule", CRON)
                    .withDefault("0 2 * * *")
                    .describedAs(
                            "Determines when a differential backup is taken, as in a crontab, or is `off`. A backup that was missed or interrupted is made up.");

    public static final SettingDefinition<String> FULL_SCHEDULE =
            SettingDefinition.cluster("tamada.backup.full_schedule", CRON)
                    .withDefault("0 2 * * 0")
                    .describedAs(
                            "Determines when a full backup is taken, as in a crontab, or is `off`. Backups expire only after a later full backup has been taken.");

    public static final SettingDefinition<String> TIME_ZONE =
            SettingDefinition.cluster("tamada.backup.time_zone", TimeZoneSetting.TYPE)
                    .withDefault("UTC")
                    .describedAs("Sets the time zone of the schedules, such as `Europe/Berlin`.");

    public static final SettingDefinition<Duration> RETENTION =
            SettingDefinition.cluster("tamada.backup.retention", SettingType.POSITIVE_DURATION)
                    .withDefault(Duration.ofDays(7))
                    .protect()
                    .describedAs(
                            "Sets how far back the cluster can be restored, such as `30d`. Backups and WAL that this period does not need are removed after each backup. A number without a unit means seconds, and `m` means minutes.");

    private static final RetentionSetting RETENTION_RULE = new RetentionSetting(RETENTION);

    public static final SettingDefinition<Integer> PROCESSES =
            SettingDefinition.cluster("tamada.backup.processes", SettingType.integer(1, 64))
                    .withDefault(2)
                    .describedAs(
                            "Sets the number of processes that compress and copy files in a backup or a restore.");

    public static final List<SettingDefinition<?>> DEFINITIONS =
            List.of(
                    REPOSITORY,
                    S3_ENDPOINT,
                    S3_REGION,
                    S3_URI_STYLE,
                    S3_CA_FILE,
                    S3_KEY_TYPE,
                    AZURE_KEY_TYPE,
                    AZURE_ENDPOINT,
                    AZURE_URI_STYLE,
                    AZURE_CA_FILE,
                    CREDENTIALS,
                    SCHEDULE,
                    FULL_SCHEDULE,
                    TIME_ZONE,
                    RETENTION,
                    RETENTION_RULE.confirmation(),
                    PROCESSES);

    /// @param config null if the cluster has no dynamic configuration.
    public static BackupSettings of(@Nullable ClusterConfig config) {
        SettingValues values = values(config);
        String location = values.find(REPOSITORY);
        return new BackupSettings(
                location == null
                        ? null
                        : Repository.of(location, byName(values, STORAGE)::get)
                                .withCredentials(
                                        Objects.requireNonNullElse(values.find(CREDENTIALS), "")),
                values.get(SCHEDULE),
                values.get(FULL_SCHEDULE),
                Objects.requireNonNull(TimeZoneSetting.parse(values.get(TIME_ZONE))),
                values.get(RETENTION),
                values.get(PROCESSES));
    }

    /// Returns the values or the defaults of these settings, under the last parts of their keys.
    public static Map<String, String> byName(
            SettingValues values, List<SettingDefinition<String>> settings) {
        Map<String, String> named = new HashMap<>();
        for (SettingDefinition<String> setting : settings) {
            String value =
                    setting.defaultValue() == null ? values.find(setting) : values.get(setting);
            if (value != null) {
                named.put(setting.name(), value);
            }
        }
        return named;
    }

    private static SettingType<String> keyType(StorageType type) {
        return SettingType.words(type.keyTypes().toArray(String[]::new));
    }

    /// Returns why the retention period must not delete anything, or null if it is in effect.
    public static @Nullable String retentionProblem(@Nullable ClusterConfig config) {
        return RETENTION_RULE.problem(values(config));
    }

    static SettingValues values(@Nullable ClusterConfig config) {
        return ClusterConfigCodec.values(
                Objects.requireNonNullElse(config, ClusterConfig.DEFAULTS));
    }
}
