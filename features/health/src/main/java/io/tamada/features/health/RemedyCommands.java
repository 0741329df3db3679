package io.tamada.features.health;

import io.tamada.core.member.Member;
import io.tamada.core.net.HostPort;
import io.tamada.core.text.Quoting;
import io.tamada.platform.http.UrlText;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Writes the shell commands of remedies. Any user can choose a name, and an administrator pastes
/// the command, so a name must stay text for the terminal, the shell, libpq and SQL.
///
/// @param maintenanceDatabase the database for statements that concern the whole server.
record RemedyCommands(HostPort server, String superuser, String maintenanceDatabase) {

    private static final int POSTGRES_PORT = 5432;
    private static final Pattern CONTROL = Pattern.compile("[\\p{Cc}\\p{Cf}\\p{Zl}\\p{Zp}]");

    /// Returns the commands for the server of a member.
    RemedyCommands on(Member member) {
        HostPort address = HostPort.ofUrl(member.connUrl(), POSTGRES_PORT);
        return address == null ? this : new RemedyCommands(address, superuser, maintenanceDatabase);
    }

    String psql(String statement) {
        return psql(maintenanceDatabase, List.of(statement));
    }

    /// A statement runs only if those before it have succeeded.
    String psql(String database, List<String> statements) {
        return "psql -X "
                + (statements.size() > 1 ? "-v ON_ERROR_STOP=1 " : "")
                + uri(database)
                + statements.stream().map(sql -> " -c " + word(sql)).collect(Collectors.joining());
    }

    String vacuumdb(String option) {
        return "vacuumdb --all %s --maintenance-db %s".formatted(option, uri(maintenanceDatabase));
    }

    /// As the argument of `-d`, a name such as `host=other` would redirect the connection.
    private String uri(String database) {
        return word(
                "postgresql://%s@%s/%s"
                        .formatted(
                                UrlText.component(superuser), server, UrlText.component(database)));
    }

    static String word(String text) {
        if (text.matches("[\\w@%:/.-]+")) {
            return text;
        }
        return text.contains("'") && text.matches("[^\"$`\\\\!]*")
                ? '"' + text + '"'
                : Quoting.shellWord(text);
    }

    static String identifier(String... parts) {
        return Stream.of(parts)
                .map(part -> escaped(Quoting.identifier(part)))
                .collect(Collectors.joining("."));
    }

    static String literal(String text) {
        return escaped(Quoting.standardString(text));
    }

    private static String escaped(String quoted) {
        if (!CONTROL.matcher(quoted).find() && !quoted.contains("\\")) {
            return quoted;
        }
        return "U&"
                + CONTROL.matcher(quoted.replace("\\", "\\\\"))
                        .replaceAll(found -> "\\\\+%06X".formatted(found.group().codePointAt(0)));
    }
}
