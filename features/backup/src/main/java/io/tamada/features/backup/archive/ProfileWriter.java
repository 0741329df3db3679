package io.tamada.features.backup.archive;

import io.tamada.config.NodeDirectory;
import io.tamada.core.cluster.ClusterConfig;
import io.tamada.core.member.Member;
import io.tamada.core.port.TimeSource;
import io.tamada.core.time.Monotonic;
import io.tamada.features.api.ClusterAccess;
import io.tamada.features.backup.catalog.RepositoryNumber;
import io.tamada.features.backup.member.MemberServer;
import io.tamada.features.backup.repository.BackupException;
import io.tamada.features.backup.repository.PgBackRest;
import io.tamada.features.backup.repository.StanzaFiles;
import io.tamada.features.backup.settings.RepositorySettings;
import io.tamada.features.backup.sheet.ClusterProfile;
import io.tamada.platform.files.DurableFiles;
import io.tamada.postgres.settings.InstanceSettings;
import io.tamada.postgres.sql.SqlFailure;
import io.tamada.postgres.sql.SqlRow;
import io.tamada.postgres.sql.SqlSession;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Stores the [ClusterProfile] in the repository whenever it has changed. One thread uses it.
final class ProfileWriter {

    /// A change of the dynamic configuration is stored at once, and any other within this time.
    private static final Duration INTERVAL = Duration.ofSeconds(30);

    private static final String VERIFIERS =
            "SELECT rolname, rolpassword FROM pg_catalog.pg_authid WHERE rolname IN (?, ?) AND rolpassword LIKE 'SCRAM%'";

    private final RepositoryNumber number;
    private final ClusterAccess cluster;
    private final TimeSource clock;
    private final MemberServer localServer;
    private @Nullable ClusterProfile written;
    private String examinedConfig = "";
    private Monotonic examineAt;

    ProfileWriter(
            RepositoryNumber number,
            ClusterAccess cluster,
            TimeSource clock,
            MemberServer localServer) {
        this.number = number;
        this.cluster = cluster;
        this.clock = clock;
        this.localServer = localServer;
        this.examineAt = clock.now();
    }

    /// Another leader may have replaced the file.
    void forget() {
        written = null;
        examinedConfig = "";
    }

    void update(PgBackRest pgBackRest) throws BackupException, InterruptedException {
        ClusterConfig config = cluster.lastView().config();
        Monotonic now = clock.now();
        if (config == null || (config.json().equals(examinedConfig) && now.isBefore(examineAt))) {
            return;
        }
        examinedConfig = config.json();
        examineAt = now.plus(INTERVAL);
        ClusterProfile profile = profile(config);
        if (!profile.equals(written)) {
            new StanzaFiles(pgBackRest).write(ClusterProfile.FILE, profile);
            written = profile;
        }
    }

    private ClusterProfile profile(ClusterConfig config) throws BackupException {
        InstanceSettings server = localServer.settings();
        try (SqlSession connection = localServer.connectPeriodically(Duration.ofSeconds(5))) {
            Map<String, String> verifiers = new HashMap<>();
            for (SqlRow row :
                    connection.rows(
                            VERIFIERS,
                            server.roles().superuser().name(),
                            server.roles().replication().name())) {
                verifiers.put(row.text(1), row.text(2));
            }
            String ca =
                    DurableFiles.readOrNull(
                            NodeDirectory.of(server.dataDirectory()).caCertificate());
            return new ClusterProfile(
                    localServer.postgresMajor(),
                    // A cluster that is rebuilt from this repository keeps its retention period.
                    RepositorySettings.project(number, config).json(),
                    ClusterProfile.keysOf(Objects.requireNonNullElse(ca, "")),
                    verifiers,
                    cluster.lastView().members().stream()
                            .map(Member::connUrl)
                            .map(url -> url.replaceFirst("^\\w+://([^/]*@)?([^/?]*).*", "$2"))
                            .filter(address -> !address.isEmpty())
                            .sorted()
                            .toList());
        } catch (SqlFailure | IOException failure) {
            throw new BackupException("The cluster cannot be described: " + failure.getMessage());
        }
    }
}
