package io.tamada.features.backup.command;

import io.tamada.command.DcsOptions.CommandException;
import io.tamada.command.Prompter;
import io.tamada.config.TextFile;
import io.tamada.features.backup.repository.Repository;
import io.tamada.features.backup.repository.RepositorySecrets;
import io.tamada.features.backup.repository.StorageType;
import java.io.IOException;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// The options that describe a repository in an object store, and the sources of its
/// secrets. A secret is never an option, because every user of a machine can read a command line.
public final class RepositoryOptions {

    @Option(
            names = "--s3-endpoint",
            paramLabel = "HOST[:PORT]",
            description =
                    "Server of an S3-compatible store, reached with HTTPS. Default: Amazon S3.")
    private @Nullable String endpoint;

    @Option(
            names = "--s3-region",
            paramLabel = "REGION",
            description = "Region of the S3 bucket. Default: us-east-1.")
    private @Nullable String region;

    @Option(
            names = "--s3-uri-style",
            paramLabel = "host|path",
            description =
                    "Whether the bucket is part of the host name or of the path. Default: path with --s3-endpoint, otherwise host.")
    private @Nullable String uriStyle;

    @Option(
            names = "--s3-ca-file",
            paramLabel = "FILE",
            description =
                    "CA certificate of the S3 server, at the same path on every node. Default: the system's certificates.")
    private @Nullable Path caFile;

    @Option(
            names = "--s3-key-type",
            paramLabel = "TYPE",
            description =
                    "How the nodes authenticate to S3: shared (an access key), auto (the role of the EC2 instance), web-id (a web identity token) or pod-id (EKS Pod Identity). Default: shared.")
    private @Nullable String keyType;

    @Option(
            names = "--azure-key-type",
            paramLabel = "TYPE",
            description =
                    "How the nodes authenticate to Azure: shared (the account key), sas (a shared access signature) or auto (the machine's managed identity). Default: shared.")
    private @Nullable String azureKeyType;

    @Option(
            names = "--azure-endpoint",
            paramLabel = "HOST[:PORT]",
            description =
                    "Domain or server of Azure Blob Storage, reached with HTTPS. Default: blob.core.windows.net.")
    private @Nullable String azureEndpoint;

    @Option(
            names = "--azure-uri-style",
            paramLabel = "host|path",
            description =
                    "Whether the Azure account is part of the host name or of the path. Default: host.")
    private @Nullable String azureUriStyle;

    @Option(
            names = "--azure-ca-file",
            paramLabel = "FILE",
            description =
                    "CA certificate of the Azure server, at the same path on every node. Default: the system's certificates.")
    private @Nullable Path azureCaFile;

    /// Returns the repository at this location, with the options for its type of storage.
    ///
    /// @throws CommandException if an option is invalid.
    public Repository repository(String location) throws CommandException {
        Repository repository = Repository.of(location, given()::get);
        refuse(repository.problem());
        return repository;
    }

    /// Refuses an option for a type of storage that none of these repositories has.
    public void requireUsedBy(List<Repository> repositories) throws CommandException {
        for (String name : given().keySet()) {
            StorageType type = name.startsWith("s3_") ? StorageType.S3 : StorageType.AZURE;
            // The region has always been accepted with a directory.
            if (!name.equals("s3_region")
                    && repositories.stream().noneMatch(it -> it.type() == type)) {
                throw CommandException.invalid(
                        "--%s options".formatted(type.label()),
                        "no %s repository".formatted(type.title()),
                        "a repository that begins with %s://".formatted(type.label()));
            }
        }
    }

    private Map<String, String> given() {
        Map<String, String> given = new TreeMap<>();
        BiConsumer<String, @Nullable Object> add =
                (name, value) -> {
                    if (value != null) {
                        given.put(
                                name,
                                (value instanceof Path file ? file.toAbsolutePath() : value)
                                        .toString());
                    }
                };
        add.accept("s3_endpoint", endpoint);
        add.accept("s3_region", region);
        add.accept("s3_uri_style", uriStyle);
        add.accept("s3_ca_file", caFile);
        add.accept("s3_key_type", keyType);
        add.accept("azure_endpoint", azureEndpoint);
        add.accept("azure_uri_style", azureUriStyle);
        add.accept("azure_ca_file", azureCaFile);
        add.accept("azure_key_type", azureKeyType);
        return given;
    }

    /// Reads the secrets from the environment. On a terminal, it prompts for missing ones.
    ///
    /// @param encrypted whether a passphrase is required.
    public static RepositorySecrets secrets(
            Repository repository, boolean encrypted, Prompter prompter) throws CommandException {
        return secrets(
                repository, encrypted, System.getenv(), Prompter.isTerminal() ? prompter : null);
    }

    /// @param prompter null if the command must not prompt.
    public static RepositorySecrets secrets(
            Repository repository,
            boolean encrypted,
            Map<String, String> environment,
            @Nullable Prompter prompter)
            throws CommandException {
        Map<String, String> values = new TreeMap<>();
        for (String name : RepositorySecrets.keyNames(repository)) {
            String question =
                    switch (name) {
                        case "s3_key" -> "S3 access key";
                        case "s3_secret" -> "S3 secret key";
                        default ->
                                repository.keyType().equals(Repository.SHARED_KEY)
                                        ? "Azure account key"
                                        : "Azure shared access signature";
                    };
            values.put(
                    name,
                    secret(
                            RepositorySecrets.VARIABLE_PREFIX + name.toUpperCase(Locale.ROOT),
                            question,
                            environment,
                            prompter));
        }
        values.put("passphrase", encrypted ? passphrase(environment, prompter) : "");
        var secrets = RepositorySecrets.of(repository, values::get);
        refuse(secrets.problem(repository));
        return secrets;
    }

    private static String passphrase(Map<String, String> environment, @Nullable Prompter prompter)
            throws CommandException {
        String variable = RepositorySecrets.PASSPHRASE_VARIABLE;
        String passphrase = secret(variable, "Passphrase of the repository", environment, prompter);
        if (!passphrase.equals(secret(variable, "Repeat the passphrase", environment, prompter))) {
            refuse("passphrase: found two different entries, expected the same one twice");
        }
        return passphrase;
    }

    private static String secret(
            String variable,
            String question,
            Map<String, String> environment,
            @Nullable Prompter prompter)
            throws CommandException {
        String value = valueOf(variable, environment);
        if (value.isEmpty() && prompter != null) {
            value = prompter.secret(question);
        }
        if (value.isEmpty()) {
            refuse(variable + ": found nothing, expected a value in this environment variable");
        }
        return value;
    }

    /// Returns the variable, or the contents of the file that its `_FILE` form names; empty if
    /// neither is set.
    public static String valueOf(String variable, Map<String, String> environment)
            throws CommandException {
        String value = environment.getOrDefault(variable, "");
        String file = environment.getOrDefault(variable + "_FILE", "");
        if (!value.isEmpty() || file.isEmpty()) {
            return value;
        }
        try {
            return TextFile.read(Path.of(file)).stripTrailing();
        } catch (IOException | InvalidPathException unreadable) {
            throw CommandException.usage(
                    "%s_FILE: found %s (%s), expected a readable file that contains the value"
                            .formatted(variable, file, unreadable.getClass().getSimpleName()));
        }
    }

    private static void refuse(@Nullable String problem) throws CommandException {
        if (problem != null) {
            throw CommandException.usage(problem);
        }
    }
}
