package io.tamada.features.backup.scratch;

import io.tamada.features.backup.repository.PgBackRestConfig;
import io.tamada.features.backup.repository.Repository;
import io.tamada.features.backup.repository.RepositorySecrets;
import io.tamada.postgres.settings.InstanceSettings;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.function.UnaryOperator;

/// Reads the configuration file of pgBackRest that the agent has written. A command can then reach
/// the repository while etcd, which holds the secrets, is unavailable.
public final class MemberConfigFile {

    private MemberConfigFile() {}

    public static Path of(InstanceSettings member) {
        return member.stateDirectory().resolve("backup").resolve("pgbackrest.conf");
    }

    public static PgBackRestConfig parse(String text, String cluster, Path dataDirectory) {
        Map<String, String> options = new HashMap<>();
        text.lines()
                .map(line -> line.split("=", 2))
                .filter(pair -> pair.length == 2)
                .forEach(pair -> options.put(pair[0], pair[1]));
        UnaryOperator<String> option = name -> options.getOrDefault("repo1-" + name, "");
        String port = option.apply("storage-port");
        Repository repository =
                option.apply("type").equals("s3")
                        ? new Repository(
                                "s3://" + option.apply("s3-bucket") + option.apply("path"),
                                option.apply("s3-endpoint") + (port.isEmpty() ? "" : ":" + port),
                                option.apply("s3-region"),
                                option.apply("s3-uri-style"),
                                option.apply("storage-ca-file"),
                                "")
                        : Repository.directory(option.apply("path"));
        var secrets =
                new RepositorySecrets(
                        option.apply("s3-key"),
                        option.apply("s3-key-secret"),
                        option.apply("cipher-pass"));
        return new PgBackRestConfig(repository, secrets, cluster, dataDirectory);
    }
}
