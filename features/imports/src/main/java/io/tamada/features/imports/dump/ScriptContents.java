package io.tamada.features.imports.dump;

import io.tamada.features.imports.dump.ScriptReader.ScriptPiece;
import io.tamada.features.imports.model.DatabaseLocale;
import io.tamada.features.imports.model.SourceExtension;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Collects what a script contains, piece by piece.
public final class ScriptContents {

    private static final int MAX_NAMES = 200;

    /// The statements about roles and settings are kept in memory, up to this length together.
    private static final int MAX_ROLE_TEXT = 2 << 20;

    /// What `ALTER DATABASE` or `ALTER ROLE` sets.
    ///
    /// @param role empty for a setting of the database.
    record StoredSetting(String role, boolean isInDatabase, String name, String value) {}

    private final Set<String> missingSchemas;
    private final List<SourceExtension> extensions = new ArrayList<>();
    private final Set<String> leftOut = new LinkedHashSet<>();
    private final Set<String> policyRoles = new TreeSet<>();
    private final Set<String> tableOwners = new TreeSet<>();
    private final Set<String> databases = new TreeSet<>();
    private final List<StoredSetting> settings = new ArrayList<>();
    private final Set<String> restrictedRoles = new TreeSet<>();
    private final List<Map.Entry<String, String>> memberships = new ArrayList<>();
    private final Set<String> nonInheriting = new HashSet<>();
    private long roleText;
    private boolean hasRoles;
    private @Nullable DatabaseLocale locale;
    private @Nullable String problem;
    private String schema = "public";
    private boolean hasAdditions;
    private boolean emptiesSearchPath;
    private boolean hasWindowsLines;
    private int beginnings;
    private int ends;
    private int tables;

    /// @param excluded the schemas that the operator leaves out, which must exist.
    ScriptContents(List<String> excluded) {
        this.missingSchemas = new HashSet<>(excluded);
    }

    private static <T> void keep(Collection<T> found, @Nullable T value) {
        if (value != null && found.size() < MAX_NAMES) {
            found.add(value);
        }
    }

    void add(ScriptPiece piece) {
        switch (piece.kind()) {
            case COMMENT -> addComment(piece.text());
            case META_COMMAND -> addCommand(piece);
            case STATEMENT -> addStatement(new ScriptStatement(piece.text()));
            case ROWS -> {}
        }
    }

    private void addComment(String text) {
        beginnings += text.equals(PlainScript.FIRST_COMMENT) ? 1 : 0;
        ends += text.equals(PlainScript.LAST_COMMENT) ? 1 : 0;
        DumpEntry entry = DumpEntry.ofHeader(text);
        if (entry != null) {
            missingSchemas.remove(entry.type().equals("SCHEMA") ? entry.name() : entry.schema());
            keep(leftOut, entry.type().equals("SECURITY LABEL") ? entry.label() : null);
        }
    }

    private void addCommand(ScriptPiece piece) {
        String database = ClusterDump.databaseOf(piece.text());
        keep(databases, database == null || ClusterDump.isBuiltIn(database) ? null : database);
        if (problem == null && !PlainScript.isHarmlessCommand(piece.text())) {
            problem =
                    "line %d has a meta-command of psql, and all of those are disabled, because some can run programs or read files on the leader; %s"
                            .formatted(
                                    piece.firstLine(),
                                    switch (piece.text().split(" ", 2)[0]) {
                                        case "\\encoding" -> "replace it with SET client_encoding";
                                        case "\\set" ->
                                                "remove it, and write the value where the variable is used";
                                        default ->
                                                "remove it, or replace it with the statements that it stands for";
                                    });
        }
    }

    private void addStatement(ScriptStatement statement) {
        hasAdditions = hasAdditions || statement.isAddition();
        if (statement.isData()) {
            return;
        }
        tables += statement.createsTable() ? 1 : 0;
        emptiesSearchPath |= statement.emptiesSearchPath();
        String first = statement.firstSchema();
        if (first != null) {
            schema = first.matches("|\\$user|pg_catalog|default") ? "public" : first;
        }
        SourceExtension extension = statement.extension(schema);
        if (extension != null
                && extensions.stream().noneMatch(it -> it.name().equals(extension.name()))) {
            keep(extensions, extension);
        }
        keep(leftOut, statement.leftOut());
        keep(tableOwners, statement.tableOwner());
        for (String role : statement.rolesOfPolicy()) {
            keep(policyRoles, role);
            keep(restrictedRoles, statement.isRestrictivePolicy() ? role : null);
        }
        locale = locale == null ? statement.locale() : locale;
        if (statement.describesRole()) {
            addRole(statement);
        }
    }

    private void addRole(ScriptStatement statement) {
        roleText += statement.text().length();
        if (roleText > MAX_ROLE_TEXT) {
            problem =
                    "the statements about roles and settings exceed %d MB; import the output of pg_dump"
                            .formatted(MAX_ROLE_TEXT >> 20);
            return;
        }
        hasRoles |= statement.definesRole();
        Optional.ofNullable(statement.storedSetting()).ifPresent(settings::add);
        Optional.ofNullable(statement.membership()).ifPresent(memberships::add);
        Optional.ofNullable(statement.nonInheritingRole()).ifPresent(nonInheriting::add);
    }

    void end(ScriptReader reader) {
        hasWindowsLines = reader.hasWindowsLines();
        if (beginnings == 0 && !hasAdditions) {
            problem = "the file is neither the output of pg_dump nor SQL that creates objects";
        } else if (problem != null) {
            return;
        } else if (ends < beginnings) {
            problem =
                    "the file is truncated, because it lacks the last comment that pg_dump writes; use the complete file";
        } else if (reader.isTruncated()) {
            problem =
                    "the file is truncated or is not for PostgreSQL, because it ends inside of quotes or rows";
        } else if (databases.size() > 1) {
            problem =
                    "the file connects to several databases, and an import fills one: "
                            + String.join(", ", databases);
        } else if (!missingSchemas.isEmpty()) {
            problem = "--exclude-schema names a schema that no comment of pg_dump in the file has";
        }
    }

    /// Returns why the script cannot be imported, or null if it can.
    public @Nullable String problem() {
        return problem;
    }

    public List<SourceExtension> extensions() {
        return List.copyOf(extensions);
    }

    /// Returns null unless the script creates its database.
    public @Nullable DatabaseLocale locale() {
        return locale;
    }

    /// Returns the first objects that no import copies, apart from roles and privileges.
    public List<String> leftOut() {
        return List.copyOf(leftOut);
    }

    public List<String> policyRoles() {
        return List.copyOf(policyRoles);
    }

    /// Returns the roles that restrictive policies name.
    public List<String> restrictedRoles() {
        return List.copyOf(restrictedRoles);
    }

    /// Whether the script has the roles of its cluster, with their memberships.
    public boolean hasRoles() {
        return hasRoles;
    }

    /// Returns the roles whose policies apply to a login, as far as the script shows that.
    public List<String> policyRolesOf(@Nullable String login) {
        if (login == null) {
            return List.of();
        }
        Set<String> roles = new HashSet<>(Set.of(settingsOf(login).getOrDefault("role", login)));
        for (int known = 0; known < roles.size(); ) {
            known = roles.size();
            for (Map.Entry<String, String> grant : memberships) {
                if (roles.contains(grant.getKey()) && !nonInheriting.contains(grant.getKey())) {
                    roles.add(grant.getValue());
                }
            }
        }
        return policyRoles.stream().filter(roles::contains).toList();
    }

    public List<String> tableOwners() {
        return List.copyOf(tableOwners);
    }

    /// Returns the settings that a role gets in the database, by their names in lowercase.
    public Map<String, String> settingsOf(String role) {
        Map<String, String> effective = new TreeMap<>();
        settings.stream()
                .filter(it -> it.role().isEmpty() || it.role().equals(role))
                .sorted(
                        Comparator.comparing(StoredSetting::role)
                                .thenComparing(StoredSetting::isInDatabase))
                .forEach(it -> effective.put(it.name(), it.value()));
        return effective;
    }

    public int tables() {
        return tables;
    }

    /// Whether the script runs without a search path, as those of `pg_dump` do.
    public boolean emptiesSearchPath() {
        return emptiesSearchPath;
    }

    public boolean hasWindowsLines() {
        return hasWindowsLines;
    }
}
