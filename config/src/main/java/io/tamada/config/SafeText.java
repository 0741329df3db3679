package io.tamada.config;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// What a message may show of the user's own text: enough to find it, and never what is, or may
/// hold, a secret. Messages go into logs.
public final class SafeText {

    /// Keys below which secrets stand, also where they are mistyped or in an older place.
    private static final Pattern SECRET_KEY =
            Pattern.compile(
                    "(?i)(^|.*\\.)(auth|users?|superuser|replication|rewind|pg_rewind|admin)(\\..*)?"
                            + "|.*(authenti|passw|passphrase|secret|token|credential).*");

    /// Secrets in a text of another kind: `password=x`, `user:x@host`.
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

    /// A text in quotes, or only that there is one.
    public static String text(String text) {
        return SECRET_TEXT.matcher(shortened(text)).matches()
                ? "text that may hold a password"
                : "'" + printable(text) + "'";
    }

    /// On one line, with a name for each character that nobody would see.
    static String printable(String text) {
        Matcher invisible = INVISIBLE.matcher(shortened(text));
        return invisible.replaceAll(
                found ->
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
