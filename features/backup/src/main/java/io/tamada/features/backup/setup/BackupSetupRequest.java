package io.tamada.features.backup.setup;

import io.tamada.features.backup.repository.Repository;
import io.tamada.rest.api.ApiJson;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/// The parameters of the operation `backup-setup`. They contain no secret.
///
/// @param credentials the name under which the secrets were put into the secret store.
/// @param replaceArchiveCommand whether an `archive_command` of the user may be replaced.
/// @param takeOver whether the cluster replaces the owner of the repository. It is omitted unless
///     it is true, because members of earlier releases do not know it.
public record BackupSetupRequest(
        @Nullable String repository,
        @Nullable String s3Endpoint,
        @Nullable String s3Region,
        @Nullable String s3UriStyle,
        @Nullable String s3CaFile,
        @Nullable String s3KeyType,
        @Nullable String azureEndpoint,
        @Nullable String azureUriStyle,
        @Nullable String azureCaFile,
        @Nullable String azureKeyType,
        @Nullable String credentials,
        boolean replaceArchiveCommand,
        @Nullable Boolean takeOver) {

    public static BackupSetupRequest of(
            Repository target, boolean replaceArchiveCommand, boolean takesOver) {
        Map<String, String> settings = target.settings();
        return new BackupSetupRequest(
                target.location(),
                settings.get("s3_endpoint"),
                settings.get("s3_region"),
                settings.get("s3_uri_style"),
                settings.get("s3_ca_file"),
                settings.get("s3_key_type"),
                settings.get("azure_endpoint"),
                settings.get("azure_uri_style"),
                settings.get("azure_ca_file"),
                settings.get("azure_key_type"),
                target.credentials(),
                replaceArchiveCommand,
                takesOver ? true : null);
    }

    boolean takesOver() {
        return Boolean.TRUE.equals(takeOver);
    }

    public Repository target() {
        JsonNode fields = ApiJson.MAPPER.valueToTree(this);
        // Unlike the option, the parameter has the same default with and without an endpoint.
        return Repository.of(
                        Objects.requireNonNullElse(repository, ""),
                        name ->
                                fields.path(name)
                                        .asString(name.endsWith("uri_style") ? "host" : ""))
                .withCredentials(Objects.requireNonNullElse(credentials, ""));
    }
}
