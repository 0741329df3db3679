package io.tamada.platform.log;

import java.util.StringJoiner;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Masks passwords in statements and log entries. It recognizes them by the words before them, so
/// it cannot find a password in a list of values.
///
/// If the end of a password is uncertain, because of escapes, nested quotes or truncation, the
/// whole rest of the text is omitted.
public final class PasswordMask {

    public static final String MASK = "***";

    private static final Pattern ROLE_STATEMENT =
            Pattern.compile("(?i)(?:create|alter)(?:\\s|\\\\[nt])++(?:role|user|group)\\b");
    private static final Pattern PASSWORD_KEYWORD = Pattern.compile("(?i)password\\b");

    /// A syntax error quotes the offending token, which may be the password, before the statement.
    private static final Pattern SYNTAX_ERROR = Pattern.compile("(at or near )[^\\n]*+");

    /// A name that indicates a secret, up to the beginning of its value.
    private static final Pattern SECRET_NAME =
            Pattern.compile(
                    """
                    (?ix) (?:passw(?:or)?d(?!_encryption)|passphrase|secret|token|(?:api|access)_?key) \\w{0,30}+
                    (?: "? \\s*+ (?:=>?|:=|\\bto\\b)? \\s*+ (?<quoted>(?=(?:e|u&)?'|\\$(?:[a-z_]\\w*+)?\\$))
                      | \\s*+=\\s*+(?![$>]) )\
                    """);

    private static final Pattern SIMPLE_LITERAL = Pattern.compile("'[^'\\\\]++'(?!\\s*+')");

    /// A value in a connection string or on a command line.
    private static final Pattern UNQUOTED_VALUE =
            Pattern.compile("\"[^\"\\\\]++\"|[^\\s'\"\\\\]++(?=$|\\s|'(?!'))");

    private static final Pattern IN_URL = Pattern.compile("(://[^\\s:/@]*+:)[^\\s/]{1,1000}@");

    /// A line that belongs to the log entry before it.
    private static final Pattern CONTINUATION =
            Pattern.compile("^\\s|^$|\\b(?:DETAIL|HINT|QUERY|CONTEXT|STATEMENT|LOCATION):  ");

    private static final Pattern CSV_ENTRY =
            Pattern.compile("\\d{4}-\\d\\d-\\d\\d [\\d:.]++ [^\\s,]++,");

    /// The text between two words is looked at once, and a word from its beginning only: the time
    /// that this takes grows with the length of the text, whatever it is.
    private static final Pattern ASSIGNED =
            Pattern.compile(
                    "(?i)(?<![a-z0-9_-])(?=[a-z0-9_-]*?"
                            + "(?:passw|passphrase|secret|token|credential|access_?key|api_?key))"
                            + "([a-z0-9_-]++[\"']?(?:\\s*+[=:]\\s*+|\\s++))"
                            + "(\"[^\"]*+\"|'[^']*+'|[^\\s,;&]++)");

    /// Also what is no password, for want of an `@`: nobody has to look at it again.
    private static final Pattern ANY_IN_URL = Pattern.compile("(://[^\\s:/@]*+:)([^\\s@]++)(@?)");

    private static final Pattern ACCESS_TOKEN = Pattern.compile("tmd_[A-Za-z0-9]{20,}+");

    private PasswordMask() {}

    /// Masks only the access tokens, which are recognized by their form.
    public static String accessTokens(String text) {
        return ACCESS_TOKEN.matcher(text).replaceAll(MASK);
    }

    /// Masks a text that is published or passed on. In addition to [#inEntries], this hides the
    /// word after any name that suggests a secret, even if that word is harmless.
    public static String forExport(String text) {
        String assigned = ASSIGNED.matcher(inEntries(text)).replaceAll("$1" + MASK);
        return ANY_IN_URL
                .matcher(assigned)
                .replaceAll(url -> url.group(3).isEmpty() ? "$0" : "$1" + MASK + "@");
    }

    /// Masks a message, or each entry of a part of a log.
    public static String inEntries(String text) {
        StringJoiner masked = new StringJoiner("\n");
        StringBuilder entry = null;
        for (String line : text.split("\n", -1)) {
            if (entry != null && continues(entry, line)) {
                entry.append('\n').append(line);
                continue;
            } else if (entry != null) {
                masked.add(apply(entry.toString(), Integer.MAX_VALUE));
            }
            entry = new StringBuilder(line);
        }
        return masked.add(apply(String.valueOf(entry), Integer.MAX_VALUE)).toString();
    }

    /// The CSV format does not indent the further lines of a statement.
    private static boolean continues(CharSequence entry, String line) {
        return CSV_ENTRY.matcher(entry).lookingAt()
                ? !CSV_ENTRY.matcher(line).lookingAt()
                : CONTINUATION.matcher(line).find();
    }

    /// Masks the text, and then shortens it to `maxLength` characters and an ellipsis.
    public static String apply(String text, int maxLength) {
        String masked =
                IN_URL.matcher(namedValues(rolePassword(accessTokens(text))))
                        .replaceAll("$1" + MASK + "@");
        if (masked.length() <= maxLength) {
            return masked;
        }
        int end =
                Character.isHighSurrogate(masked.charAt(maxLength - 1)) ? maxLength - 1 : maxLength;
        return masked.substring(0, end) + "…";
    }

    private static String rolePassword(String text) {
        Matcher statement = ROLE_STATEMENT.matcher(text);
        Matcher keyword = PASSWORD_KEYWORD.matcher(text);
        if (!statement.find() || !keyword.find(statement.end())) {
            return text;
        }
        return SYNTAX_ERROR.matcher(text.substring(0, keyword.end())).replaceAll("$1" + MASK)
                + " '"
                + MASK
                + "'";
    }

    private static String namedValues(String text) {
        StringBuilder masked = new StringBuilder();
        Matcher name = SECRET_NAME.matcher(text);
        int position = 0;
        while (name.find(position)) {
            boolean isQuoted = name.group("quoted") != null;
            masked.append(text, position, name.end()).append(isQuoted ? "'" + MASK + "'" : MASK);
            Matcher value =
                    (isQuoted ? SIMPLE_LITERAL : UNQUOTED_VALUE)
                            .matcher(text)
                            .region(name.end(), text.length());
            position = value.lookingAt() ? value.end() : text.length();
        }
        return masked.append(text, position, text.length()).toString();
    }
}
