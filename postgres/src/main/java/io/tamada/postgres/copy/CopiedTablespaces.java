package io.tamada.postgres.copy;

import io.tamada.core.postgres.Upstream;
import io.tamada.platform.files.DurableFiles;
import io.tamada.postgres.files.DataFiles;
import io.tamada.postgres.files.StateDirectory;
import io.tamada.postgres.server.InstanceParts;
import io.tamada.postgres.server.Sessions;
import io.tamada.postgres.server.Sessions.SessionKind;
import io.tamada.postgres.settings.InstanceSettings.DatabaseRole;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Tracks the tablespaces of an unfinished base backup. pg_basebackup leaves them behind when it
/// fails, refuses directories that are not empty, and writes the links to them last. Without this
/// record, no later base backup could start.
final class CopiedTablespaces {

    private static final Logger LOG = LoggerFactory.getLogger(CopiedTablespaces.class);

    private static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(10);

    private static final String MAPPING = "--tablespace-mapping=";

    /// An equals sign that belongs to a path has a backslash before it.
    private static final Pattern BETWEEN_PATHS = Pattern.compile("(?<!\\\\)=");

    /// pg_basebackup shows progress only after it has found every target directory empty.
    private static final Pattern PROGRESS = Pattern.compile("\\d+/\\d+ kB \\(");

    private final InstanceParts instance;

    CopiedTablespaces(InstanceParts instance) {
        this.instance = instance;
    }

    /// To be called before pg_basebackup starts.
    void expect(Upstream source) throws IOException {
        StateDirectory state = instance.state();
        // The log belongs to an earlier base backup, which may have had other tablespaces.
        DurableFiles.remove(log());
        state.copiesTablespaces(places(source));
    }

    /// Removes what a failed base backup left in the tablespace directories. Files that were
    /// already there, and made pg_basebackup refuse to start, are kept.
    void removeRemains() throws IOException, InterruptedException {
        StateDirectory state = instance.state();
        List<Path> places = state.copiedTablespaces();
        if (places.isEmpty()) {
            return;
        }
        String reported = DurableFiles.readOrNull(log());
        if (reported != null && PROGRESS.matcher(reported).find()) {
            String major = Integer.toString(instance.directory().serverMajor());
            for (Path place : places) {
                LOG.info("Removing the files that an interrupted base backup left in {}", place);
                if (Files.isDirectory(place)) {
                    // Other files that have appeared there since do not belong to this server.
                    DataFiles.wipeTablespace(place, major);
                }
            }
        }
        state.copiesTablespaces(List.of());
    }

    /// Forgets the tablespaces, because the complete base backup has links to them.
    void markComplete() throws IOException {
        instance.state().copiesTablespaces(List.of());
    }

    private Path log() {
        return instance.state().toolLog("pg_basebackup");
    }

    private List<Path> places(Upstream source) {
        // Members accept remote logins of this role, but often not of the superuser.
        DatabaseRole role = instance.settings().roles().forRewind();
        try (Connection connection =
                instance.sessions().remote(source, role, SessionKind.ORDINARY, RESPONSE_TIMEOUT)) {
            return List.copyOf(locations(connection).values());
        } catch (SQLException refused) {
            LOG.info("{}", Sessions.explain(refused, role, "rewind", source));
            return List.of();
        }
    }

    /// Returns where the source's tablespaces belong on this machine, by OID.
    Map<String, Path> locations(Connection source) throws SQLException {
        Map<String, Path> locations = new TreeMap<>();
        try (Statement statement = source.createStatement();
                ResultSet rows =
                        statement.executeQuery(
                                "SELECT pg_catalog.pg_tablespace_location(oid), oid"
                                        + " FROM pg_catalog.pg_tablespace")) {
            while (rows.next()) {
                // Built-in tablespaces have no location, and in-place ones are in the data
                // directory.
                if (rows.getString(1).startsWith("/")) {
                    locations.put(
                            rows.getString(2),
                            mapped(rows.getString(1), instance.settings().basebackupOptions()));
                }
            }
        }
        return locations;
    }

    /// Where pg_basebackup puts a tablespace.
    static Path mapped(String location, List<String> options) {
        for (String option : options) {
            if (option.startsWith(MAPPING)) {
                String[] paths = BETWEEN_PATHS.split(option.substring(MAPPING.length()), -1);
                if (paths.length == 2 && Path.of(unescaped(paths[0])).equals(Path.of(location))) {
                    return Path.of(unescaped(paths[1]));
                }
            }
        }
        return Path.of(location);
    }

    private static String unescaped(String path) {
        return path.replace("\\=", "=");
    }
}
