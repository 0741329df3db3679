package io.tamada.postgres.config;

import io.tamada.core.postgres.ClientAdmission;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// `pg_hba.conf` while the gate is shut: the same lines, in the same order and with the same
/// methods, but for the agents' own roles only (PostgreSQL manual, "The pg_hba.conf File").
///
/// Lines whose users cannot be told here (groups, patterns, other files) let nobody in, but for
/// those of physical replication, which writes nothing. Where there are such lines the agents'
/// roles come in with their passwords all the same: the gate opens only when they do.
public final class BlockingHba {

    /// A parameter that means nothing to the server; it says which rules it has loaded.
    static final String PARAMETER = "tamada.client_gate";

    static final String BLOCKED = "shut";

    private static final String MARKER_NAME = "tamada_client_gate";

    /// A line that matches no client. It identifies the file on disk, which the server reports
    /// before it has loaded [#PARAMETER].
    static final String MARKER =
            """
            # The next line marks the file that blocks clients. The poolers ignore such a file.
            local %1$s %1$s reject
            """
                    .formatted(MARKER_NAME);

    private static final Pattern LINE =
            Pattern.compile(
                    "\\s*((?:local|host\\w*)\\s+"
                            + "(?:\"[^\"]*+\"|[^\\s\"]++)++)\\s+((?:\"[^\"]*+\"|[^\\s\"]++)++)\\s+(.*)");

    /// A group, a pattern, or another file.
    private static final Pattern INDIRECT_NAME = Pattern.compile("(^|,)(\"?/|[+@])");

    private static final Pattern REPLICATION = Pattern.compile("\\sreplication$");
    private static final Pattern REJECTS = Pattern.compile("\\sreject\\s*$");

    private BlockingHba() {}

    public static ClientAdmission admissionOf(@Nullable String parameter) {
        return BLOCKED.equals(parameter) ? ClientAdmission.SHUT : ClientAdmission.OPEN;
    }

    /// Returns whether the database and the user of a line are those of [#MARKER].
    public static boolean isMarker(String database, String user) {
        return database.equals(MARKER_NAME) && user.equals(MARKER_NAME);
    }

    /// @param withPassword those of the roles that have one.
    static String of(String hba, List<String> roles, List<String> withPassword) {
        StringBuilder text = new StringBuilder();
        boolean isUntold = false;
        int shutsOut = -1;
        // A line may go on behind a backslash, and a list behind a comma.
        for (String line : hba.replace("\\\n", " ").lines().toList()) {
            Matcher matcher = LINE.matcher(line.replaceAll(",\\s+", ","));
            if (!matcher.matches()) {
                isUntold |= line.strip().startsWith("include");
                continue;
            }
            String users = matcher.group(2);
            boolean isOpen = INDIRECT_NAME.matcher(users).find();
            isUntold |= isOpen;
            String kept =
                    isOpen && REPLICATION.matcher(matcher.group(1)).find()
                            ? users
                            : ours(users, roles);
            if (!kept.isEmpty()) {
                // What is left out here may have let the agents in before this shuts them out.
                if (isUntold && shutsOut < 0 && REJECTS.matcher(line).find()) {
                    shutsOut = text.length();
                }
                text.append(matcher.group(1))
                        .append(' ')
                        .append(kept)
                        .append(' ')
                        .append(matcher.group(3))
                        .append('\n');
            }
        }
        String ours = ours("all", withPassword);
        if (!isUntold || ours.isEmpty()) {
            return text.toString();
        }
        // `md5` takes passwords that are kept either way.
        text.insert(
                shutsOut < 0 ? text.length() : shutsOut,
                """
                host all %1$s samehost md5
                host replication %1$s all md5
                """
                        .formatted(ours));
        return text + "local all,replication " + ours + " md5\n";
    }

    private static String ours(String users, List<String> roles) {
        List<String> kept = new ArrayList<>();
        for (String user : users.split(",", -1)) {
            boolean quoted = user.startsWith("\"") && user.endsWith("\"") && user.length() > 1;
            String name = quoted ? user.substring(1, user.length() - 1) : user;
            for (String role : roles) {
                if ((!quoted && name.equals("all")) || name.equals(role)) {
                    kept.add('"' + role + '"');
                }
            }
        }
        return String.join(",", kept);
    }
}
