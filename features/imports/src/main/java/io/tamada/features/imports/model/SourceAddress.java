package io.tamada.features.imports.model;

import io.tamada.core.postgres.Upstream;
import io.tamada.core.text.Spelling;
import io.tamada.postgres.config.ConnInfo;
import io.tamada.rest.api.ProblemException;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The parts of the URL of a source. No message quotes the URL, because it contains a password.
///
/// @param keywords libpq's other keywords, such as `password` and `sslmode`.
public record SourceAddress(
        Upstream server, String database, String user, SortedMap<String, String> keywords) {

    public static final int MAX_LENGTH = 4096;

    private static final int DEFAULT_PORT = 5432;
    private static final String SCHEME = "(?is)(?:jdbc:)?postg(?:res|resql|is)(?:[+]\\w+)?://";
    private static final String HOST = "(?:[\\w.-]+|\\[[0-9a-f:.]+])(?::\\d{1,5})?";
    private static final String REST =
            "(" + HOST + "(?:," + HOST + "){0,9})?(?:/([^?@]*))?(?:[?]((?:\\w+=.*)?))?";

    /// The second form has a password with a slash or a question mark that nobody has escaped.
    private static final List<Pattern> URLS =
            List.of(
                    Pattern.compile(SCHEME + "(?:([^/?]*)@)?" + REST),
                    Pattern.compile(SCHEME + "([^@]*)@" + REST));

    /// The other keywords concern the application's driver.
    private static final Set<String> USED =
            Set.of("password", "options", "sslmode", "sslrootcert", "sslcert", "sslkey");

    /// Whether the text is meant as a URL or a connection string, and not as the name of a file.
    public static boolean isAddress(String text) {
        return text.strip()
                .matches(
                        "(?is)[\\w:+]+://.*|(?:.*\\s)?(?:host|hostaddr|dbname|user|password)\\s*=.*");
    }

    /// @throws ProblemException if the text is invalid.
    public static SourceAddress parse(String text) {
        String address = text.strip();
        if (address.length() > MAX_LENGTH) {
            throw invalid("%d characters".formatted(address.length()), "at most " + MAX_LENGTH);
        }
        Map<String, String> words =
                address.matches("(?s)[\\w:+]+://.*") ? ofUrl(address) : ConnInfo.parse(address);
        String hosts = words.getOrDefault("host", words.getOrDefault("hostaddr", ""));
        List<String> ports =
                Stream.of(words.getOrDefault("port", "" + DEFAULT_PORT).split(",", -1))
                        .distinct()
                        .toList();
        String user = words.getOrDefault("user", "");
        String database = words.getOrDefault("dbname", "");
        if (!hosts.matches("[\\w.:,-]+")) {
            throw invalid("no host", "a URL such as postgresql://USER:PASSWORD@HOST:5432/DATABASE");
        } else if (ports.size() > 1
                || !ports.getFirst().matches("[1-9]\\d{0,4}")
                || Integer.parseInt(ports.getFirst()) > 65_535) {
            throw invalid("an invalid port", "one port from 1 to 65535 for all hosts");
        } else if (user.isEmpty()) {
            throw invalid("no user", "a URL such as postgresql://USER:PASSWORD@HOST:5432/DATABASE");
        } else if (words.values().stream().anyMatch(it -> it.matches("(?s).*\\p{Cntrl}.*"))) {
            throw invalid("a control character", "one line of text");
        }
        for (String keyword : words.keySet()) {
            // A misspelled keyword must not turn the verification of the server off.
            String meant =
                    Stream.of("sslmode", "sslrootcert")
                            .filter(it ->
                                    !USED.contains(keyword)
                                            && keyword.length() < 20
                                            && Spelling.distance(
                                                            keyword.toLowerCase(Locale.ROOT), it)
                                                    <= 2)
                            .findFirst()
                            .orElse(null);
            if (meant != null) {
                throw invalid("the parameter " + keyword, meant);
            }
        }
        SortedMap<String, String> keywords = new TreeMap<>(words);
        keywords.keySet().retainAll(USED);
        keywords.values().removeIf(String::isEmpty);
        if (words.getOrDefault("ssl", "").equals("true")) {
            keywords.putIfAbsent("sslmode", "require");
        }
        // The driver of Node.js has its own name for this mode.
        keywords.replace("sslmode", "no-verify", "require");
        if (!keywords.getOrDefault("sslmode", "prefer")
                .matches("disable|allow|prefer|require|verify-ca|verify-full")) {
            throw invalid(
                    "an unknown sslmode",
                    "disable, allow, prefer, require, verify-ca or verify-full");
        }
        return new SourceAddress(
                new Upstream(hosts, Integer.parseInt(ports.getFirst())),
                database.isEmpty() ? user : database,
                user,
                keywords);
    }

    private static Map<String, String> ofUrl(String text) {
        Matcher url =
                URLS.stream()
                        .map(form -> form.matcher(text))
                        .filter(Matcher::matches)
                        .findFirst()
                        .orElseThrow(() ->
                                invalid(
                                        "other text",
                                        "a URL such as postgresql://USER:PASSWORD@HOST:5432/DATABASE, with %40 for each @ in a name or a password"));
        Map<String, String> words = new HashMap<>();
        if (url.group(1) != null) {
            String[] login = url.group(1).split(":", 2);
            words.put("user", decoded(login[0]));
            words.put("password", login.length == 1 ? "" : decoded(login[1]));
        }
        if (url.group(2) != null) {
            List<String> hosts = List.of(url.group(2).split(",", -1));
            words.put(
                    "host",
                    hosts.stream()
                            .map(it -> it.replaceAll(":\\d+$|[\\[\\]]", ""))
                            .collect(Collectors.joining(",")));
            words.put(
                    "port",
                    hosts.stream()
                            .map(it ->
                                    it.matches(".*:\\d+")
                                            ? it.replaceFirst(".*:", "")
                                            : "" + DEFAULT_PORT)
                            .collect(Collectors.joining(",")));
        }
        words.put("dbname", decoded(Objects.requireNonNullElse(url.group(3), "")));
        for (String parameter : Objects.requireNonNullElse(url.group(4), "").split("&", -1)) {
            String[] pair = parameter.split("=", 2);
            if (pair.length == 2) {
                words.put(pair[0], decoded(pair[1]));
            }
        }
        return words;
    }

    /// A plus sign, and a percent sign that begins no escape, stand for themselves.
    private static String decoded(String text) {
        return URLDecoder.decode(
                text.replaceAll("%(?!\\p{XDigit}{2})", "%25").replace("+", "%2B"),
                StandardCharsets.UTF_8);
    }

    private static ProblemException invalid(String found, String expected) {
        return ProblemException.invalidRequest(
                "source: found %s, expected %s".formatted(found, expected));
    }

    @Override
    public String toString() {
        return server + "/" + database;
    }
}
