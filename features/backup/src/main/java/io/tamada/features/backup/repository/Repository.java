package io.tamada.features.backup.repository;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The location of a repository and the way to reach it. It contains no secret.
///
/// @param location an absolute path, or `s3://BUCKET/PATH`.
/// @param s3Endpoint `HOST` or `HOST:PORT`; empty for Amazon S3.
/// @param s3UriStyle `host` or `path`.
/// @param s3CaFile the CA certificate of the endpoint; empty for the system's certificates.
/// @param credentials the name of the [RepositorySecrets] in the secret store; empty for none.
public record Repository(
        String location,
        String s3Endpoint,
        String s3Region,
        String s3UriStyle,
        String s3CaFile,
        String credentials) {

    public static final String DEFAULT_REGION = "us-east-1";
    public static final String EXPECTED_LOCATION =
            "an absolute path such as /mnt/backup, or s3://BUCKET/PATH";
    public static final String EXPECTED_ENDPOINT =
            "HOST or HOST:PORT of a server that supports HTTPS";

    private static final int MAX_LENGTH = 1000;
    private static final Pattern S3 =
            Pattern.compile("s3://([A-Za-z0-9][A-Za-z0-9._-]{1,254})((?:/[^/]+)*)");
    private static final Pattern ENDPOINT =
            Pattern.compile("([A-Za-z0-9][A-Za-z0-9.-]{0,252})(?::([1-9]\\d{0,4}))?");

    public Repository {
        location = normalizedLocation(location);
        s3Endpoint = normalizedEndpoint(s3Endpoint);
    }

    public static Repository directory(String path) {
        return new Repository(path, "", DEFAULT_REGION, "host", "", "");
    }

    public Repository withCredentials(String name) {
        return new Repository(location, s3Endpoint, s3Region, s3UriStyle, s3CaFile, name);
    }

    public boolean isS3() {
        return location.startsWith("s3://");
    }

    /// Returns what is wrong, in the form "WHERE: found X, expected Y", or null if nothing is.
    public @Nullable String problem() {
        if (!isLocation(location)) {
            return mismatch("repository", location, EXPECTED_LOCATION);
        } else if (!s3Endpoint.isEmpty() && !isEndpoint(s3Endpoint)) {
            return mismatch("S3 endpoint", s3Endpoint, EXPECTED_ENDPOINT);
        } else if (!isRegion(s3Region)) {
            return mismatch("S3 region", s3Region, "a name such as " + DEFAULT_REGION);
        } else if (!List.of("host", "path").contains(s3UriStyle)) {
            return mismatch("S3 URI style", s3UriStyle, "host or path");
        } else if (!s3CaFile.isEmpty() && !isAbsolutePath(s3CaFile)) {
            return mismatch("S3 CA file", s3CaFile, "an absolute path");
        }
        return null;
    }

    public static boolean isLocation(String text) {
        String location = normalizedLocation(text);
        return isAbsolutePath(location) || (isOneLine(location) && S3.matcher(location).matches());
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

    /// Returns the S3 options with which `tamada backup setup` chooses this repository.
    public List<String> s3Arguments() {
        List<String> arguments = new ArrayList<>();
        if (isS3()) {
            arguments.add("--s3-region=" + s3Region);
            arguments.add("--s3-uri-style=" + s3UriStyle);
        }
        if (!s3Endpoint.isEmpty()) {
            arguments.add("--s3-endpoint=" + s3Endpoint);
        }
        if (!s3CaFile.isEmpty()) {
            arguments.add("--s3-ca-file=" + s3CaFile);
        }
        return arguments;
    }

    /// Returns the options of pgBackRest that locate the repository.
    Map<String, String> options() {
        Matcher s3 = S3.matcher(location);
        if (!s3.matches()) {
            return Map.of("repo1-path", location);
        }
        Map<String, String> options = new TreeMap<>();
        options.put("repo1-type", "s3");
        options.put("repo1-path", path());
        options.put("repo1-s3-bucket", s3.group(1));
        options.put("repo1-s3-region", s3Region);
        options.put("repo1-s3-uri-style", s3UriStyle);
        options.put("repo1-s3-endpoint", "s3." + s3Region + ".amazonaws.com");
        Matcher endpoint = ENDPOINT.matcher(s3Endpoint);
        if (endpoint.matches()) {
            options.put("repo1-s3-endpoint", endpoint.group(1));
            if (endpoint.group(2) != null) {
                options.put("repo1-storage-port", endpoint.group(2));
            }
        }
        if (!s3CaFile.isEmpty()) {
            options.put("repo1-storage-ca-file", s3CaFile);
        }
        return options;
    }

    private static String normalizedLocation(String text) {
        String location = text.strip().replaceFirst("(?i)^file://", "");
        boolean isS3 = location.regionMatches(true, 0, "s3://", 0, 5);
        String path = (isS3 ? location.substring(5) : location).replaceAll("/+", "/");
        return (isS3 ? "s3://" : "") + path.replaceFirst("(?<=.)/$", "");
    }

    private static String normalizedEndpoint(String text) {
        return text.strip().replaceFirst("(?i)^https://", "").replaceFirst("/$", "");
    }

    /// A URL may contain keys before an `@`, so such a value is not quoted.
    private static String mismatch(String where, String found, String expected) {
        String shown =
                found.length() > MAX_LENGTH
                        ? "more than " + MAX_LENGTH + " characters"
                        : found.contains("@")
                                ? "a value that contains @"
                                : "'" + found.replaceAll("\\p{Cntrl}", "?") + "'";
        return "%s: found %s, expected %s".formatted(where, shown, expected);
    }

    /// Returns the absolute path of the directory, or the path within the bucket.
    public String path() {
        Matcher s3 = S3.matcher(location);
        if (!s3.matches()) {
            return location;
        }
        return s3.group(2).isEmpty() ? "/" : s3.group(2);
    }
}
