package io.tamada.features.backup.repository;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BinaryOperator;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The location of a repository and the way to reach it. It contains no secret.
///
/// @param location an absolute path, `s3://BUCKET/PATH` or `azure://ACCOUNT/CONTAINER/PATH`.
/// @param endpoint `HOST` or `HOST:PORT`; empty for the public service of Amazon or Microsoft.
/// @param uriStyle `host` or `path`.
/// @param caFile the CA certificate of the endpoint; empty for the system's certificates.
/// @param credentials the name of the [RepositorySecrets] in the secret store; empty for none.
/// @param keyType one of the [StorageType#keyTypes].
public record Repository(
        String location,
        String endpoint,
        String s3Region,
        String uriStyle,
        String caFile,
        String credentials,
        String keyType) {

    public static final String DEFAULT_REGION = "us-east-1";
    public static final String SHARED_KEY = "shared";
    public static final String EXPECTED_LOCATION =
            "an absolute path such as /mnt/backup, s3://BUCKET/PATH or azure://ACCOUNT/CONTAINER/PATH";
    public static final String EXPECTED_ENDPOINT =
            "HOST or HOST:PORT of a server that supports HTTPS";

    /// The first release of pgBackRest 2 with Azure's managed identities and Amazon's pod identity.
    private static final int FIRST_WITH_MORE_IDENTITIES = 58;

    /// Earlier releases read a web identity token only once, so a long backup or restore fails when
    /// that token expires.
    private static final int FIRST_WITH_TOKEN_RENEWAL = 54;

    private static final int MAX_LENGTH = 1000;
    private static final Pattern S3 =
            Pattern.compile("s3://(?<name>[A-Za-z0-9][A-Za-z0-9._-]{1,254})(?<path>(?:/[^/]+)*)");

    /// A question mark would begin a shared access signature, which must not become public.
    private static final Pattern AZURE =
            Pattern.compile(
                    "azure://(?<account>[a-z0-9]{3,24})/(?<name>[a-z0-9][a-z0-9-]{2,62})(?<path>(?:/[^/?]+)*)");

    private static final Pattern ENDPOINT =
            Pattern.compile("([A-Za-z0-9][A-Za-z0-9.-]{0,252})(?::([1-9]\\d{0,4}))?");

    public Repository {
        location = normalizedLocation(location);
        endpoint = normalizedEndpoint(endpoint);
    }

    /// A repository with a shared key, or without any key.
    public Repository(
            String location,
            String endpoint,
            String s3Region,
            String uriStyle,
            String caFile,
            String credentials) {
        this(location, endpoint, s3Region, uriStyle, caFile, credentials, SHARED_KEY);
    }

    public static Repository directory(String path) {
        return new Repository(path, "", DEFAULT_REGION, "host", "", "");
    }

    /// Reads the settings that apply to the location's type of storage, and ignores the others.
    ///
    /// @param settings returns the value for a name such as `s3_endpoint`; null or empty if none.
    public static Repository of(
            String location, Function<String, ? extends @Nullable String> settings) {
        StorageType type = StorageType.of(location.strip());
        if (type == StorageType.DIRECTORY) {
            return directory(location);
        }
        BinaryOperator<String> read =
                (name, fallback) -> {
                    String value = settings.apply(type.label() + "_" + name);
                    return value == null || value.isBlank() ? fallback : value.strip();
                };
        boolean isS3 = type == StorageType.S3;
        String endpoint = read.apply("endpoint", "");
        return new Repository(
                location,
                endpoint,
                isS3 ? read.apply("region", DEFAULT_REGION) : DEFAULT_REGION,
                read.apply("uri_style", isS3 && !endpoint.isEmpty() ? "path" : "host")
                        .toLowerCase(Locale.ROOT),
                read.apply("ca_file", ""),
                "",
                read.apply("key_type", SHARED_KEY).toLowerCase(Locale.ROOT));
    }

    /// Returns the settings from which [#of] creates this repository. The default key type is
    /// omitted, because earlier releases do not know that setting.
    public Map<String, String> settings() {
        Map<String, String> settings = new LinkedHashMap<>();
        String prefix = type().label() + "_";
        settings.put(prefix + "region", type() == StorageType.S3 ? s3Region : "");
        settings.put(prefix + "uri_style", uriStyle);
        settings.put(prefix + "endpoint", endpoint);
        settings.put(prefix + "ca_file", caFile);
        settings.put(prefix + "key_type", keyType.equals(SHARED_KEY) ? "" : keyType);
        settings.values().removeIf(String::isEmpty);
        return isDirectory() ? Map.of() : settings;
    }

    public Repository withCredentials(String name) {
        return new Repository(location, endpoint, s3Region, uriStyle, caFile, name, keyType);
    }

    public Repository withLocation(String other) {
        return new Repository(other, endpoint, s3Region, uriStyle, caFile, credentials, keyType);
    }

    public StorageType type() {
        return StorageType.of(location);
    }

    public boolean isDirectory() {
        return type() == StorageType.DIRECTORY;
    }

    /// Whether the machine's or the pod's identity replaces a key.
    public boolean usesIdentity() {
        return !keyType.equals(SHARED_KEY) && !keyType.equals("sas");
    }

    /// Returns why an agent cannot use this repository, or null if it can.
    ///
    /// @param minor the second number of the version of its pgBackRest; null for an earlier release
    ///     of Tamada, which does not report it.
    public @Nullable String whyUnsupported(@Nullable Integer minor) {
        boolean isAzure = type() == StorageType.AZURE;
        if (minor == null) {
            return isAzure || usesIdentity()
                    ? "This release of Tamada supports neither Azure nor S3 without keys. Upgrade it."
                    : null;
        }
        int required =
                switch (keyType) {
                    case "web-id" -> FIRST_WITH_TOKEN_RENEWAL;
                    case "pod-id" -> FIRST_WITH_MORE_IDENTITIES;
                    case "auto" -> isAzure ? FIRST_WITH_MORE_IDENTITIES : 0;
                    default -> 0;
                };
        return minor < required
                ? "The %s key type %s requires pgBackRest 2.%d or later, but version 2.%d is installed."
                        .formatted(type().title(), keyType, required, minor)
                : null;
    }

    /// Returns what is wrong, in the form "WHERE: found X, expected Y", or null if nothing is.
    public @Nullable String problem() {
        String title = type().title();
        if (!isLocation(location)) {
            return mismatch("repository", location, EXPECTED_LOCATION);
        } else if (!endpoint.isEmpty() && !isEndpoint(endpoint)) {
            return mismatch(title + " endpoint", endpoint, EXPECTED_ENDPOINT);
        } else if (!isRegion(s3Region)) {
            return mismatch("S3 region", s3Region, "a name such as " + DEFAULT_REGION);
        } else if (!List.of("host", "path").contains(uriStyle)) {
            return mismatch(title + " URI style", uriStyle, "host or path");
        } else if (!caFile.isEmpty() && !isAbsolutePath(caFile)) {
            return mismatch(title + " CA file", caFile, "an absolute path");
        } else if (!isDirectory() && !type().keyTypes().contains(keyType)) {
            return mismatch(
                    title + " key type", keyType, "one of " + String.join(", ", type().keyTypes()));
        }
        return null;
    }

    public static boolean isLocation(String text) {
        String location = normalizedLocation(text);
        return isAbsolutePath(location) || (isOneLine(location) && url(location).matches());
    }

    private static Matcher url(String location) {
        return (StorageType.of(location) == StorageType.AZURE ? AZURE : S3).matcher(location);
    }

    public static boolean isEndpoint(String text) {
        Matcher endpoint = ENDPOINT.matcher(normalizedEndpoint(text));
        return endpoint.matches()
                && (endpoint.group(2) == null || Integer.parseInt(endpoint.group(2)) <= 65535);
    }

    public static boolean isRegion(String text) {
        return text.matches("[A-Za-z0-9_-]{1,64}");
    }

    public static boolean isAbsolutePath(String text) {
        return text.length() > 1 && text.startsWith("/") && isOneLine(text);
    }

    /// Whether pgBackRest reads the text back unchanged from a line of its configuration file.
    static boolean isOneLine(String text) {
        return text.length() <= MAX_LENGTH
                && text.equals(text.strip())
                && text.chars().noneMatch(Character::isISOControl);
    }

    /// Returns the options with which `tamada backup setup` chooses this repository.
    public List<String> arguments() {
        return settings().entrySet().stream()
                .map(it -> "--" + it.getKey().replace('_', '-') + "=" + it.getValue())
                .toList();
    }

    /// Returns the options of pgBackRest that locate the repository.
    @SuppressWarnings("MixedMutabilityReturnType")
    Map<String, String> options() {
        Matcher url = url(location);
        if (!url.matches()) {
            return Map.of("repo1-path", location);
        }
        String prefix = "repo1-" + type().label() + "-";
        Map<String, String> options = new TreeMap<>();
        options.put("repo1-type", type().label());
        options.put("repo1-path", path());
        if (type() == StorageType.S3) {
            options.put(prefix + "bucket", url.group("name"));
            options.put(prefix + "region", s3Region);
            options.put(prefix + "endpoint", "s3." + s3Region + ".amazonaws.com");
        } else {
            options.put(prefix + "account", url.group("account"));
            options.put(prefix + "container", url.group("name"));
        }
        options.put(prefix + "uri-style", uriStyle);
        if (!keyType.equals(SHARED_KEY)) {
            options.put(prefix + "key-type", keyType);
        }
        Matcher server = ENDPOINT.matcher(endpoint);
        if (server.matches()) {
            options.put(prefix + "endpoint", server.group(1));
            if (server.group(2) != null) {
                options.put("repo1-storage-port", server.group(2));
            }
        }
        if (!caFile.isEmpty()) {
            options.put("repo1-storage-ca-file", caFile);
        }
        return options;
    }

    private static String normalizedLocation(String text) {
        String location = text.strip().replaceFirst("(?i)^file://", "");
        StorageType type = StorageType.of(location);
        String scheme = type == StorageType.DIRECTORY ? "" : type.label() + "://";
        return scheme
                + location.substring(scheme.length())
                        .replaceAll("/+", "/")
                        .replaceFirst("(?<=.)/$", "");
    }

    private static String normalizedEndpoint(String text) {
        return text.strip().replaceFirst("(?i)^https://", "").replaceFirst("/$", "");
    }

    private static String mismatch(String where, String found, String expected) {
        return "%s: found %s, expected %s".formatted(where, quoted(found), expected);
    }

    /// A URL may contain keys before an `@` or after a `?`, so such a value is not shown.
    public static String quoted(String found) {
        if (found.length() > MAX_LENGTH) {
            return "more than " + MAX_LENGTH + " characters";
        }
        for (String sign : List.of("@", "?", "AccountKey=")) {
            if (found.contains(sign)) {
                return "a value that contains " + sign;
            }
        }
        return "'" + found.replaceAll("\\p{Cntrl}", "?") + "'";
    }

    /// Returns the absolute path of the directory, or the path within the bucket or the container.
    public String path() {
        Matcher url = url(location);
        if (!url.matches()) {
            return location;
        }
        return url.group("path").isEmpty() ? "/" : url.group("path");
    }
}
