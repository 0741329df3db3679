package io.tamada.postgres.server;

import io.tamada.platform.files.DurableFiles;
import io.tamada.platform.json.Json;
import io.tamada.platform.log.PasswordMask;
import io.tamada.platform.os.FileFailure;
import io.tamada.platform.process.Tool;
import io.tamada.postgres.files.StateDirectory;
import io.tamada.postgres.settings.InstanceSettings;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/// What an operator looks at first on a server: its last lines, and its longest and heaviest
/// queries.
public record ServerInspection(InstanceParts instance) {

    private static final Duration TIMEOUT = Duration.ofSeconds(3);

    private static final String LONGEST =
            """
            SELECT coalesce(json_agg(q), '[]') FROM (
              SELECT pid, usename AS user, datname AS database, state, left(query, 500) AS query,
                     round(extract(epoch FROM clock_timestamp() - xact_start) * 1000) AS ms
              FROM pg_catalog.pg_stat_activity
              WHERE backend_type = 'client backend' AND xact_start IS NOT NULL AND pid <> pg_backend_pid()
              ORDER BY xact_start LIMIT 10) AS q\
            """;

    private static final String SCHEMA =
            "SELECT extnamespace::regnamespace FROM pg_catalog.pg_extension WHERE extname = 'pg_stat_statements'";

    /// `heaviest` is there with `pg_stat_statements`; `error` says why something else is not.
    public ObjectNode read() {
        ObjectNode all = Json.MAPPER.createObjectNode();
        ArrayNode lines = all.putArray("server_log");
        lastLines(instance.settings().dataDirectory()).forEach(lines::add);
        try (Connection session =
                instance.sessions()
                        .local(
                                instance.settings().roles().superuser(),
                                Sessions.SessionKind.ORDINARY,
                                TIMEOUT)) {
            all.set(
                    "longest",
                    Json.MAPPER.readTree(Objects.requireNonNull(Sessions.one(session, LONGEST))));
            String schema = Sessions.one(session, SCHEMA);
            if (schema != null) {
                all.set(
                        "heaviest",
                        Json.MAPPER.readTree(
                                Objects.requireNonNull(Sessions.one(session, heaviest(schema)))));
            }
        } catch (SQLException | JacksonException failure) {
            all.put("error", String.valueOf(failure.getMessage()));
        }
        return all;
    }

    /// Returns the current file of the logging collector or, without one, the server's output.
    public static Path logFile(Path data) throws IOException {
        String collected = DurableFiles.readOrNull(data.resolve("current_logfiles"));
        return collected == null || collected.isBlank()
                ? new StateDirectory(InstanceSettings.stateDirectoryOf(data)).serverLog()
                : data.resolve(collected.lines().toList().getFirst().replaceFirst("^\\S+ ", ""));
    }

    /// Returns the last lines of [#logFile], with masked passwords.
    public static List<String> lastLines(Path data) {
        try {
            List<String> lines = Tool.lines(logFile(data), 0);
            // The first entry may be cut off, so that a password in it cannot be recognized.
            String whole =
                    lines.stream()
                            .skip(1)
                            .dropWhile(line -> line.startsWith("\t"))
                            .collect(Collectors.joining("\n"));
            return PasswordMask.inEntries(whole).lines().toList();
        } catch (IOException failure) {
            return List.of(FileFailure.text(failure));
        }
    }

    private static String heaviest(String schema) {
        return """
        SELECT coalesce(json_agg(q), '[]') FROM (
          SELECT calls, round(total_exec_time) AS ms, left(query, 500) AS query
          FROM %s.pg_stat_statements ORDER BY total_exec_time DESC LIMIT 10) AS q\
        """
                .formatted(schema);
    }
}
