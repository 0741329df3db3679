package io.tamada.config;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Prepares the user's input for error messages, which are written to logs. It shows enough to
/// locate the input, but never text that is or may contain a secret.
public final class SafeText {

    /// Matches the keys that hold secrets, including mistyped keys and legacy locations.
    private static final Pattern SECRET_KEY =
            Pattern.compile(
                    "(?i)(^|.*\\.)(auth|users?|superuser|replication|rewind|pg_rewind|admin)(\\..*)?"
                            + "|.*(authenti|passw|passphrase|secret|token|credential).*");

    /// Matches secrets that are embedded in other text, such as `password=x` or `user:x@host`.
    private static final Pattern SECRET_TEXT =
            Pattern.compile(
                    "(?is).*(passw|passphrase|secret|token|credential|[^\\s/]:[^\\s/]*@).*");

    private static final Pattern INVISIBLE =
            Pattern.compile("[\\p{Cntrl}\\p{Cf}\\p{Z}&&[^ ]]", Pattern.UNICODE_CHARACTER_CLASS);

    private static final int LONGEST = 100;

    private SafeText() {}

    static String of(String key, YamlValue value) {
        return value instanceof YamlValue.Scalar && isSecret(key, value)
                ? value.kind()
                : printable(value.found());
    }

    private static boolean isSecret(String key, YamlValue value) {
        return SECRET_KEY.matcher(key).matches()
                || (value instanceof YamlValue.Scalar(_, Object _, String text)
                        && SECRET_TEXT.matcher(shortened(text)).matches());
    }

    /// Returns the text in quotes, or a placeholder if it may contain a secret.
    public static String text(String text) {
        return SECRET_TEXT.matcher(shortened(text)).matches()
                ? "text that may contain a password"
                : "'" + printable(text) + "'";
    }

    /// Returns the text on one line, with an escape sequence for each invisible character.
    static String printable(String text) {
        Matcher invisible = INVISIBLE.matcher(shortened(text));
        return invisible.replaceAll(found ->
                Matcher.quoteReplacement(
                        switch (found.group()) {
                            case "\r" -> "\\r";
                            case "\n" -> "\\n";
                            case "\t" -> "\\t";
                            default -> "<U+%04X>".formatted(found.group().codePointAt(0));
                        }));
    }

    private static String shortened(String text) {
        return text.length() > LONGEST ? text.substring(0, LONGEST) + "..." : text;
    }
}
