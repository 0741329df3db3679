package io.tamada.features.backup.command;

import io.tamada.command.DcsOptions.CommandException;
import io.tamada.command.Prompter;
import io.tamada.features.backup.repository.Repository;
import io.tamada.features.backup.repository.RepositorySecrets;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// The options that describe a repository in an S3-compatible store, and the sources of its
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
    private String region = Repository.DEFAULT_REGION;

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

    /// Whether an option was given that only an S3 repository can use.
    public boolean hasS3Options() {
        return endpoint != null || uriStyle != null || caFile != null;
    }

    /// Returns the repository at this location.
    ///
    /// @throws CommandException if an option is invalid.
    public Repository repository(String location) throws CommandException {
        String usualStyle = endpoint == null ? "host" : "path";
        var repository =
                new Repository(
                        location,
                        Objects.requireNonNullElse(endpoint, ""),
                        region.strip(),
                        uriStyle == null ? usualStyle : uriStyle.strip().toLowerCase(Locale.ROOT),
                        caFile == null ? "" : caFile.toAbsolutePath().toString(),
                        "");
        refuse(repository.problem());
        if (repository.isS3()) {
            return repository;
        }
        if (hasS3Options()) {
            refuse(
                    "repository: found a directory, expected s3://BUCKET/PATH with the --s3 options");
        }
        return Repository.directory(location);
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
        boolean isS3 = repository.isS3();
        var secrets =
                new RepositorySecrets(
                        isS3
                                ? secret(
                                        RepositorySecrets.S3_KEY_VARIABLE,
                                        "S3 access key",
                                        environment,
                                        prompter)
                                : "",
                        isS3
                                ? secret(
                                        RepositorySecrets.S3_SECRET_VARIABLE,
                                        "S3 secret key",
                                        environment,
                                        prompter)
                                : "",
                        encrypted ? passphrase(environment, prompter) : "");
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
        String value = environment.getOrDefault(variable, "");
        if (value.isEmpty() && prompter != null) {
            value = prompter.secret(question);
        }
        if (value.isEmpty()) {
            refuse(variable + ": found nothing, expected a value in this environment variable");
        }
        return value;
    }

    private static void refuse(@Nullable String problem) throws CommandException {
        if (problem != null) {
            throw CommandException.usage(problem);
        }
    }
}
