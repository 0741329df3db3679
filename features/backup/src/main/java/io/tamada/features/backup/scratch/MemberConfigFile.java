package io.tamada.features.backup.scratch;

import io.tamada.features.backup.catalog.RepositoryNumber;
import io.tamada.features.backup.repository.IdentityVariables;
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
        return of(member, RepositoryNumber.FIRST);
    }

    public static Path of(InstanceSettings member, RepositoryNumber repositoryNumber) {
        return repositoryNumber.directory(member.stateDirectory()).resolve("pgbackrest.conf");
    }

    public static PgBackRestConfig parse(String text, String cluster, Path dataDirectory) {
        Map<String, String> options = new HashMap<>();
        text.lines()
                .map(line -> line.split("=", 2))
                .filter(pair -> pair.length == 2)
                .forEach(pair -> options.put(pair[0], pair[1]));
        UnaryOperator<String> option = name -> options.getOrDefault("repo1-" + name, "");
        String location =
                switch (option.apply("type")) {
                            case "s3" -> "s3://" + option.apply("s3-bucket");
                            case "azure" ->
                                    "azure://"
                                            + option.apply("azure-account")
                                            + "/"
                                            + option.apply("azure-container");
                            default -> "";
                        }
                        + option.apply("path");
        String port = option.apply("storage-port");
        UnaryOperator<String> setting =
                name ->
                        switch (name) {
                            case "s3_ca_file", "azure_ca_file" -> option.apply("storage-ca-file");
                            case "s3_secret" -> option.apply("s3-key-secret");
                            case "passphrase" -> option.apply("cipher-pass");
                            default ->
                                    option.apply(name.replace('_', '-'))
                                            + (name.endsWith("_endpoint") && !port.isEmpty()
                                                    ? ":" + port
                                                    : "");
                        };
        Repository repository = Repository.of(location, setting);
        RepositorySecrets secrets =
                RepositorySecrets.read(setting)
                        .withIdentity(IdentityVariables.recorded(repository, options));
        return new PgBackRestConfig(repository, secrets, cluster, dataDirectory);
    }
}
