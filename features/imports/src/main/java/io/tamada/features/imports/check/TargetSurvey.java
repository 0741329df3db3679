package io.tamada.features.imports.check;

import io.tamada.command.ReadableUnits;
import io.tamada.command.ShellWord;
import io.tamada.features.databases.shared.ImportTargets;
import io.tamada.features.imports.model.DatabaseLocale;
import io.tamada.features.imports.model.ProviderObjects;
import io.tamada.features.imports.model.SourceExtension;
import io.tamada.features.imports.server.ApplicationSettings;
import io.tamada.features.imports.server.ImportDisk;
import io.tamada.features.logical.CopiedTables;
import io.tamada.features.logical.MeaningSettings;
import io.tamada.postgres.settings.InstanceSettings;
import io.tamada.postgres.sql.SqlFailure;
import io.tamada.postgres.sql.SqlRow;
import io.tamada.postgres.sql.SqlSession;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Examines whether this cluster can hold the database.
///
/// @param local a superuser's session on the primary.
record TargetSurvey(
        CheckFindings findings, SqlSession local, ImportTargets targets, InstanceSettings server) {

    /// The comparison of the definitions needs `pg_get_catalog_foreign_keys`.
    private static final int OLDEST_TARGET = 14;

    int major() throws SqlFailure {
        return CopiedTables.major(local);
    }

    void examine() throws SqlFailure {
        String obstacle = targets.obstacle(findings.database());
        if (obstacle != null) {
            findings.diagnosis().fail("database", obstacle, "an import creates a new database");
        }
        if (major() < OLDEST_TARGET) {
            findings.diagnosis()
                    .fail(
                            "version",
                            "this cluster runs PostgreSQL %d, and an import needs %d or later"
                                    .formatted(major(), OLDEST_TARGET),
                            "run tamada upgrade first");
        }
    }

    void requireWorker() throws SqlFailure {
        if (!local.row(
                        "SELECT count(*) < current_setting('max_logical_replication_workers')::int FROM pg_subscription WHERE subenabled")
                .isTrue(1)) {
            findings.diagnosis()
                    .fail(
                            "workers",
                            "this cluster has no free worker for logical replication",
                            "raise max_logical_replication_workers with tamada config edit, and restart");
        }
    }

    /// Returns the extensions to install. A standby needs them as soon as it is promoted.
    List<SourceExtension> extensions(List<SourceExtension> wanted, List<String> omittedSchemas)
            throws SqlFailure {
        String query = "SELECT name FROM pg_available_extensions";
        Map<String, List<SqlRow>> available = new TreeMap<>(targets.queryStandbys(query));
        available.put(server.memberName().value(), local.rows(query));
        List<SourceExtension> installed = new ArrayList<>();
        List<String> omitted = new ArrayList<>();
        for (SourceExtension extension :
                wanted.stream().filter(it -> !it.name().equals("plpgsql")).toList()) {
            String name = extension.name();
            List<String> lacking =
                    available.entrySet().stream()
                            .filter(it ->
                                    it.getValue().stream()
                                            .noneMatch(row -> row.text(1).equals(name)))
                            .map(Map.Entry::getKey)
                            .toList();
            if (findings.accepts("extension " + name)
                    || omittedSchemas.contains(extension.schema())
                    || (!lacking.isEmpty() && ProviderObjects.isExtension(name))) {
                omitted.add(name);
            } else if (lacking.isEmpty()) {
                // A script need not name the schema of an extension that has a fixed one.
                installed.add(
                        new SourceExtension(
                                name,
                                local.row(
                                                "SELECT coalesce((SELECT schema FROM pg_available_extensions JOIN pg_available_extension_versions USING (name) WHERE name = ? AND version = default_version), ?)",
                                                name,
                                                extension.schema())
                                        .text(1)));
            } else {
                findings.diagnosis()
                        .fail(
                                "extension " + name,
                                "it is not available on " + CheckFindings.names(lacking),
                                "install its package for PostgreSQL %d on every node, or leave it out with %s"
                                        .formatted(major(), findings.option("extension " + name)));
            }
        }
        findings.diagnosis()
                .ok(
                        "extensions",
                        installed.isEmpty()
                                ? "none has to be installed"
                                : "these are installed in their versions here: "
                                        + CheckFindings.names(
                                                installed.stream()
                                                        .map(SourceExtension::name)
                                                        .toList()));
        findings.warnFor(omitted, "extensions", "these are left out, with their tables", "");
        return installed;
    }

    /// Returns the locale of the new database.
    ///
    /// @param wanted null if the dump does not name one.
    DatabaseLocale locale(@Nullable DatabaseLocale wanted) throws SqlFailure {
        DatabaseLocale usual = DatabaseLocale.of(local);
        if (wanted == null) {
            findings.diagnosis()
                    .warn(
                            "locale",
                            "the dump does not name its locale, so the database gets "
                                    + usual.describe(),
                            "if text must be sorted as before, use a dump in the custom format");
            return usual;
        }
        List<String> lacking = lacking(wanted);
        if (lacking.isEmpty()) {
            findings.diagnosis()
                    .ok(
                            "locale",
                            "the database gets %s, as in the source; its indexes are built here"
                                    .formatted(wanted.describe()));
            return wanted;
        }
        DatabaseLocale substitute =
                usual.encoding().equals(wanted.encoding())
                        ? usual
                        : new DatabaseLocale(wanted.encoding(), "C", "C", "c", "", "");
        if (findings.accepts("locale")) {
            findings.diagnosis()
                    .warn(
                            "locale",
                            "the database gets %s, so text may be sorted differently"
                                    .formatted(substitute.describe()),
                            "");
        } else {
            findings.diagnosis()
                    .fail(
                            "locale",
                            "the source has %s, which is not available on %s"
                                    .formatted(wanted.describe(), CheckFindings.names(lacking)),
                            "%s, or use %s to get %s, which may sort text differently"
                                    .formatted(
                                            wanted.provider().equals("c")
                                                    ? "on every node, add %s to /etc/locale.gen, run locale-gen, and restart PostgreSQL"
                                                            .formatted(wanted.collate())
                                                    : "upgrade this cluster",
                                            findings.option("locale"),
                                            substitute.describe()));
        }
        return substitute;
    }

    /// A server that lacks the locale of a database refuses all connections to it.
    private List<String> lacking(DatabaseLocale locale) throws SqlFailure {
        String query =
                "SELECT set_config('lc_time', %s, true), set_config('lc_time', %s, true)"
                        .formatted(
                                SqlSession.literal(locale.collate()),
                                SqlSession.literal(locale.ctype()));
        int oldest =
                switch (locale.provider()) {
                    case "i" -> locale.rules().isEmpty() ? 15 : 16;
                    case "b" -> 17;
                    default -> 0;
                };
        return major() < oldest ? List.of(server.memberName().value()) : rejecting(query);
    }

    /// Returns the members on which a query fails.
    private List<String> rejecting(String query) {
        Set<String> members = new TreeSet<>(targets.queryStandbys("SELECT").keySet());
        members.removeAll(targets.queryStandbys(query).keySet());
        try {
            local.execute(query);
        } catch (SqlFailure _) {
            members.add(server.memberName().value());
        }
        return List.copyOf(members);
    }

    boolean isValidZone(String zone) {
        return rejecting(
                        "SELECT set_config('TimeZone', %s, true)"
                                .formatted(SqlSession.literal(zone)))
                .isEmpty();
    }

    /// @param dumpBytes the space that a temporary dump needs.
    void space(long databaseBytes, long dumpBytes) throws IOException, SqlFailure {
        long wal =
                Math.min(
                        databaseBytes,
                        2
                                * local.row("SELECT pg_size_bytes(current_setting('max_wal_size'))")
                                        .number(1));
        long needed = databaseBytes + dumpBytes + wal;
        long free = Math.max(0, ImportDisk.usableBytes(server.dataDirectory()));
        String text =
                "the import needs about %s for %s of data with its dump and WAL, and can use %s on %s"
                        .formatted(
                                ReadableUnits.bytes(needed),
                                ReadableUnits.bytes(databaseBytes),
                                ReadableUnits.bytes(free),
                                server.memberName());
        if (needed <= free || findings.accepts("disk space")) {
            findings.diagnosis().ok("disk space", text);
        } else {
            findings.diagnosis()
                    .fail(
                            "disk space",
                            text,
                            "add disk space on every node, or use %s if the source is bloated"
                                    .formatted(findings.option("disk space")));
        }
    }

    /// Returns those of the source's settings that the new database needs to behave alike, without
    /// the custom ones.
    Map<String, String> settings(Map<String, String> source) throws SqlFailure {
        Map<String, String> usual = MeaningSettings.ofServer(local, List.copyOf(source.keySet()));
        Map<String, String> needed = new TreeMap<>();
        Set<String> copied = new TreeSet<>();
        List<String> omitted = new ArrayList<>();
        for (Map.Entry<String, String> setting :
                MeaningSettings.differing(source, usual).entrySet()) {
            String name = setting.getKey();
            if (!ApplicationSettings.isCopyable(name, local)) {
                omitted.add(name);
            } else if (ApplicationSettings.isCustom(name)) {
                copied.add(name);
            } else if (isValid(name, setting.getValue())) {
                copied.add(name);
                needed.put(name, setting.getValue());
            }
        }
        if (!copied.isEmpty()) {
            findings.diagnosis()
                    .ok(
                            "settings",
                            "the database gets the source's " + CheckFindings.names(copied));
        }
        findings.warnFor(
                omitted,
                "settings",
                "these are not copied",
                "if they are needed, set them with ALTER DATABASE after the import");
        String style = needed.get("datestyle");
        if (style != null
                && !style.toLowerCase(Locale.ROOT)
                        .endsWith(
                                usual.getOrDefault("datestyle", "")
                                        .toLowerCase(Locale.ROOT)
                                        .replaceFirst(".*[ ,]", ""))) {
            findings.diagnosis()
                    .warn(
                            "settings",
                            "a driver that sets DateStyle when it connects, as JDBC does, gets this cluster's order of day and month instead of the database's",
                            "if such an application sends dates as text, change the order for all databases with tamada config edit -p "
                                    + ShellWord.of(
                                            "datestyle=ISO, " + style.replaceFirst(".*[ ,]", "")));
        }
        return needed;
    }

    /// Reports a setting that an ordinary role cannot have on every member.
    private boolean isValid(String name, String value) throws SqlFailure {
        List<String> lacking = List.of(server.memberName().value());
        if (!local.rows("SELECT FROM pg_settings WHERE lower(name) = ? AND context = 'user'", name)
                .isEmpty()) {
            // A text search configuration can be among the objects of the database.
            lacking =
                    name.equals("default_text_search_config")
                            ? List.of()
                            : rejecting(
                                    "SELECT set_config(%s, %s, true) IS NULL"
                                            .formatted(
                                                    SqlSession.literal(name),
                                                    SqlSession.literal(value)));
        }
        if (lacking.isEmpty()) {
            return true;
        }
        String text =
                "%s = %s cannot be set for the database on %s"
                        .formatted(name, value, CheckFindings.names(lacking));
        String remedy =
                name.matches("lc_.*|timezone.*")
                        ? "install its locale or time zone on every node"
                        : "set it with tamada config edit, if this version has it";
        if (MeaningSettings.NAMES.contains(name)
                && !ApplicationSettings.isTolerated(name, value, findings.accepts("locale"))
                && !findings.accepts("setting " + name)) {
            findings.diagnosis()
                    .fail(
                            "settings",
                            text + ", and changes the meaning of statements",
                            "%s, or use %s".formatted(remedy, findings.option("setting " + name)));
        } else {
            findings.diagnosis().warn("settings", text, "if it is needed, " + remedy);
        }
        return false;
    }
}
