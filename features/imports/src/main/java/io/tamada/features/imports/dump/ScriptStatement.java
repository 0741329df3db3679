package io.tamada.features.imports.dump;

import io.tamada.features.imports.model.DatabaseLocale;
import io.tamada.features.imports.model.SourceExtension;
import io.tamada.features.logical.MeaningSettings;
import io.tamada.postgres.sql.SqlSession;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Recognizes the statements that an import does not simply run, as `pg_dump` and people write
/// them. A statement that is not recognized runs as an ordinary role, so a miss is only an error.
record ScriptStatement(String text) {

    private static final String NAME = "(?:\"(?:[^\"]++|\"\")++\"|[^\\s\"';,()=]++)";
    private static final String VALUE =
            "(?:[eE]'(?:[^'\\\\]++|''|\\\\.)*+'|'(?:[^']++|'')*+'|" + NAME + ")";

    private static final Pattern ESCAPE = Pattern.compile("(?s)\\\\(.)|'(')");

    /// A column and a table can have the name `owner`.
    private static final String NOT_A_NAME = "(?!POLICY |[^']*\\sRENAME\\s)";

    private static final Pattern VALUES = Pattern.compile(VALUE);

    /// These statements concern roles, privileges or the whole cluster, need a superuser, or have a
    /// setting that not every version knows.
    private static final Pattern UNWANTED =
            pattern(
                    "ALTER "
                            + NOT_A_NAME
                            + "[^']*[^',\\s] OWNER TO @|(GRANT|REVOKE|SECURITY LABEL|ALTER DEFAULT PRIVILEGES|REASSIGN OWNED) .*"
                            + "|(RE)?SET (LOCAL |SESSION )?(SESSION AUTHORIZATION|ROLE)\\b.*|SET (default_tablespace|transaction_timeout)\\b.*"
                            + "|(CREATE|ALTER|DROP|COMMENT ON) (ROLE|USER(?! MAPPING\\b)|GROUP|DATABASE|EXTENSION|PUBLICATION|SUBSCRIPTION|EVENT TRIGGER) .*"
                            + "|(CREATE (OR REPLACE )?(TRUSTED )?|COMMENT ON )(PROCEDURAL )?LANGUAGE ['\"]?plpgsql\\b.*");

    private static final Pattern LEFT_OUT =
            pattern(
                    "((?:CREATE (?:EVENT TRIGGER|PUBLICATION|SUBSCRIPTION)|(?:DROP|ALTER) EXTENSION(?: IF EXISTS)?) @).*");

    private static final Pattern SETTING = pattern("SET .*|SELECT pg_catalog.set_config\\(.*");
    private static final Pattern SEARCH_PATH = pattern("SET search_path(?: TO |\\s*=\\s*)(#).*");

    private static final Pattern EMPTY_PATH =
            pattern(
                    "SELECT (pg_catalog.)?set_config\\('search_path',\\s*''.*|SET search_path( TO |\\s*=\\s*)''");

    private static final Pattern STORED_SETTING =
            pattern(
                    "ALTER (?:DATABASE @|(?:ROLE|USER) (@)( IN DATABASE @)?) SET (@(?:[.]@)?)(?: TO |\\s*=\\s*)(.*?)");

    private static final Pattern EXTENSION =
            pattern("CREATE EXTENSION (?:IF NOT EXISTS )?(@)(?:.*?\\bSCHEMA (@))?.*");

    private static final Pattern SCHEMA =
            pattern(
                    "(?:CREATE SCHEMA (?:IF NOT EXISTS )?|DROP SCHEMA (?:IF EXISTS )?)(@)(?: AUTHORIZATION @| CASCADE)?");

    private static final Pattern AUTHORIZATION =
            pattern("CREATE SCHEMA (IF NOT EXISTS )?(?:(@) )?AUTHORIZATION (@)");

    private static final Pattern POLICY =
            pattern(
                    "(?:CREATE|ALTER) POLICY @ ON (?:@)++(?: AS \\w+)?(?: FOR \\w+)? TO (@(?:\\s*,\\s*@){0,200}).*");

    private static final Pattern TABLE_OWNER =
            pattern("ALTER TABLE " + NOT_A_NAME + "[^']* OWNER TO (@)");

    private static final Pattern RESTRICTIVE =
            pattern("CREATE POLICY @ ON (?:@)++ AS RESTRICTIVE .*");
    private static final Pattern ROLE =
            pattern("ALTER ROLE (@) WITH (?:NO)?SUPERUSER (NO)?INHERIT .*");

    private static final Pattern MEMBERSHIP =
            pattern("GRANT (@) TO (@)(?!.*\\bINHERIT FALSE)(?: .*)?");

    private static final Pattern TABLE = pattern("CREATE (UNLOGGED )?TABLE .*");
    private static final Pattern DATA = pattern("(INSERT INTO|COPY) .*");

    /// Before the first object, `pg_dump` writes none of these statements.
    private static final Pattern ADDITION =
            pattern("(INSERT|COPY|DO|CREATE(?! OR REPLACE VIEW)) .*");

    private static final Pattern OPTION =
            Pattern.compile("(\\w+) = (?:'((?:[^']++|'')*+)'|(\\w+))");

    /// In the form, a space stands for any white space, `@` for a name, and `#` for a value.
    private static Pattern pattern(String form) {
        return Pattern.compile(
                "(?is)(?:%s)\\s*;?"
                        .formatted(
                                form.replace(" ", "\\s++").replace("@", NAME).replace("#", VALUE)));
    }

    private @Nullable MatchResult match(Pattern pattern) {
        Matcher found = pattern.matcher(text);
        return found.matches() ? found : null;
    }

    static String unquoted(String name) {
        String quote = name.substring(0, 1);
        return name.length() > 1 && "\"'".contains(quote)
                ? name.substring(1, name.length() - 1).replace(quote + quote, quote)
                : name.toLowerCase(Locale.ROOT);
    }

    /// Returns the text for which a constant or a name stands.
    private static String textOf(String value) {
        if (!value.matches("(?s)[eE]'.*")) {
            return value.matches("(?s)['\"].*") ? unquoted(value) : value;
        }
        return ESCAPE.matcher(value.substring(2, value.length() - 1))
                .replaceAll(found -> {
                    String letter = found.group(1) == null ? "'" : found.group(1);
                    return Matcher.quoteReplacement(
                            "bfnrt".contains(letter) ? ("\\" + letter).translateEscapes() : letter);
                });
    }

    private static List<String> values(String list) {
        return VALUES.matcher(list).results().map(MatchResult::group).toList();
    }

    boolean isUnwanted() {
        return match(UNWANTED) != null;
    }

    /// Returns the beginning of a statement whose omission the operator has to know of, or null.
    @Nullable String leftOut() {
        MatchResult found = match(LEFT_OUT);
        return found == null ? null : found.group(1).replaceAll("\\s+", " ");
    }

    /// A setting applies to the later objects too, so it stays when its object is left out.
    boolean isSetting() {
        return match(SETTING) != null;
    }

    boolean emptiesSearchPath() {
        return match(EMPTY_PATH) != null;
    }

    /// Returns the first schema of the search path that this statement sets, or null.
    @Nullable String firstSchema() {
        MatchResult found = match(SEARCH_PATH);
        return found == null ? null : unquoted(found.group(1));
    }

    ScriptContents.@Nullable StoredSetting storedSetting() {
        MatchResult found = match(STORED_SETTING);
        if (found == null || found.group(4).matches("(?i)default")) {
            return null;
        }
        String name = found.group(3).replace("\"", "").toLowerCase(Locale.ROOT);
        return new ScriptContents.StoredSetting(
                found.group(1) == null ? "" : unquoted(found.group(1)),
                found.group(2) != null,
                name,
                values(found.group(4)).stream()
                        .map(it -> name.equals("search_path") ? asSchema(unquoted(it)) : textOf(it))
                        .collect(Collectors.joining(", ")));
    }

    /// Returns the `SET` that has the effect of this `ALTER DATABASE` on a new session, or null
    /// unless it changes the meaning of statements.
    @Nullable String asSessionSetting() {
        MatchResult found = match(STORED_SETTING);
        ScriptContents.StoredSetting setting = storedSetting();
        return found != null
                        && setting != null
                        && setting.role().isEmpty()
                        && (setting.name().contains(".")
                                || MeaningSettings.NAMES.contains(setting.name()))
                ? "SET %s = %s;".formatted(found.group(3), found.group(4).strip())
                : null;
    }

    private static String asSchema(String name) {
        return name.matches("[a-z_][a-z_0-9]*") ? name : SqlSession.identifier(name);
    }

    /// @param schema the one in which the script creates objects at this point.
    @Nullable SourceExtension extension(String schema) {
        MatchResult found = match(EXTENSION);
        return found == null
                ? null
                : new SourceExtension(
                        unquoted(found.group(1)),
                        found.group(2) == null ? schema : unquoted(found.group(2)));
    }

    /// Returns the schema that this statement creates or drops, or null.
    @Nullable String schema() {
        MatchResult found = match(SCHEMA);
        return found == null ? null : unquoted(found.group(1));
    }

    /// Returns `CREATE SCHEMA` without its `AUTHORIZATION`, or null for any other statement.
    @Nullable String withoutAuthorization() {
        MatchResult found = match(AUTHORIZATION);
        return found == null
                ? null
                : "CREATE SCHEMA %s%s;"
                        .formatted(
                                found.group(1) == null ? "" : "IF NOT EXISTS ",
                                found.group(2) == null ? found.group(3) : found.group(2));
    }

    List<String> rolesOfPolicy() {
        MatchResult found = match(POLICY);
        return found == null
                ? List.of()
                : values(found.group(1)).stream()
                        .filter(it ->
                                !it.matches("(?i)public|current_user|current_role|session_user"))
                        .map(ScriptStatement::unquoted)
                        .toList();
    }

    boolean isRestrictivePolicy() {
        return match(RESTRICTIVE) != null;
    }

    /// Returns the member and the role of a `GRANT` whose member inherits, or null.
    Map.@Nullable Entry<String, String> membership() {
        MatchResult found = match(MEMBERSHIP);
        return found == null ? null : Map.entry(unquoted(found.group(2)), unquoted(found.group(1)));
    }

    /// Whether `pg_dumpall` gives a role its attributes with this statement.
    boolean definesRole() {
        return match(ROLE) != null;
    }

    /// Returns the role to which this statement gives `NOINHERIT`, or null.
    @Nullable String nonInheritingRole() {
        MatchResult found = match(ROLE);
        return found == null || found.group(2) == null ? null : unquoted(found.group(1));
    }

    /// Whether this statement decides which settings and policies a role gets.
    boolean describesRole() {
        return storedSetting() != null || membership() != null || definesRole();
    }

    @Nullable String tableOwner() {
        MatchResult found = match(TABLE_OWNER);
        return found == null ? null : unquoted(found.group(1));
    }

    boolean createsTable() {
        return match(TABLE) != null;
    }

    boolean isData() {
        return match(DATA) != null;
    }

    boolean isAddition() {
        return match(ADDITION) != null;
    }

    /// Returns null unless this statement creates a database as `pg_dump` does.
    @Nullable DatabaseLocale locale() {
        if (!text.startsWith("CREATE DATABASE ")) {
            return null;
        }
        Map<String, String> options = new HashMap<>();
        OPTION.matcher(text)
                .results()
                .forEach(it ->
                        options.put(
                                it.group(1),
                                it.group(2) == null
                                        ? it.group(3)
                                        : it.group(2).replace("''", "'")));
        String both = options.getOrDefault("LOCALE", "C");
        return options.containsKey("ENCODING")
                ? new DatabaseLocale(
                        options.getOrDefault("ENCODING", ""),
                        options.getOrDefault("LC_COLLATE", both),
                        options.getOrDefault("LC_CTYPE", both),
                        switch (options.getOrDefault("LOCALE_PROVIDER", "")) {
                            case "icu" -> "i";
                            case "builtin" -> "b";
                            default -> "c";
                        },
                        options.getOrDefault(
                                "ICU_LOCALE", options.getOrDefault("BUILTIN_LOCALE", "")),
                        options.getOrDefault("ICU_RULES", ""))
                : null;
    }
}
