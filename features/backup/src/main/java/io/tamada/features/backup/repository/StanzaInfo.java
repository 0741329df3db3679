package io.tamada.features.backup.repository;

import io.tamada.platform.json.BoundedJson;
import io.tamada.rest.api.ApiJson;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.exc.JacksonIOException;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectReader;
import tools.jackson.databind.node.ObjectNode;

/// The output of `pgbackrest info`. It is read one backup at a time, because the JSON tree of a
/// few thousand backups would fill the heap.
///
/// @param stanza the fields other than the backups; empty if the output is not JSON.
/// @param backups oldest first.
public record StanzaInfo(JsonNode stanza, List<ListedBackup> backups) {

    private static final ObjectReader VALUES =
            ApiJson.MAPPER.reader().without(DeserializationFeature.FAIL_ON_TRAILING_TOKENS);

    /// A backup as pgBackRest lists it.
    ///
    /// @param databaseId refers to an entry of the stanza's field `db`.
    /// @param firstSegment empty if the backup was taken of a stopped server.
    public record ListedBackup(
            String label,
            String type,
            int databaseId,
            List<String> references,
            Instant startedAt,
            Instant stoppedAt,
            String firstSegment,
            String lastSegment,
            @Nullable String stopLsn,
            long databaseBytes,
            long storedBytes,
            boolean hasPageErrors,
            Map<String, String> annotations) {}

    public static StanzaInfo of(PgBackRest pgBackRest)
            throws BackupException, InterruptedException {
        return pgBackRest.run(
                PgBackRest.SHORT_TIMEOUT, List.of("info", "--output=json"), StanzaInfo::read);
    }

    /// @param database an entry of the stanza's field `db`.
    public List<ListedBackup> backupsOf(JsonNode database) {
        return backups.stream()
                .filter(it -> it.databaseId() == database.path("id").asInt(0))
                .toList();
    }

    private static StanzaInfo read(Path output) throws IOException {
        ObjectNode stanza = ApiJson.MAPPER.createObjectNode();
        List<ListedBackup> backups = new ArrayList<>();
        Map<String, String> texts = new HashMap<>();
        try (JsonParser parser =
                BoundedJson.stream(
                        new InputStreamReader(
                                Files.newInputStream(output), StandardCharsets.UTF_8))) {
            boolean hasStanza =
                    parser.nextToken() == JsonToken.START_ARRAY
                            && parser.nextToken() == JsonToken.START_OBJECT;
            while (hasStanza && parser.nextToken() == JsonToken.PROPERTY_NAME) {
                String name = parser.currentName();
                if (parser.nextToken() == JsonToken.START_ARRAY && name.equals("backup")) {
                    while (parser.nextToken() != JsonToken.END_ARRAY) {
                        backups.add(backup(VALUES.readTree(parser), texts));
                    }
                } else {
                    stanza.set(name, VALUES.readTree(parser));
                }
            }
        } catch (JacksonIOException e) {
            throw e.getCause();
        } catch (JacksonException _) {
            // Without the right passphrase, pgBackRest quotes encrypted bytes.
            return new StanzaInfo(stanza.removeAll(), List.of());
        }
        return new StanzaInfo(stanza, backups);
    }

    /// @param texts keeps one copy of the texts that many backups have. An incremental backup names
    ///     all earlier backups of its chain.
    private static ListedBackup backup(JsonNode json, Map<String, String> texts) {
        UnaryOperator<String> shared = text -> texts.computeIfAbsent(text, _ -> text);
        Map<String, String> annotations = new HashMap<>();
        json.path("annotation")
                .forEachEntry((key, value) ->
                        annotations.put(shared.apply(key), shared.apply(value.asString(""))));
        return new ListedBackup(
                shared.apply(json.path("label").asString("")),
                shared.apply(json.path("type").asString("")),
                json.at("/database/id").asInt(0),
                List.copyOf(
                        json.path("reference")
                                .valueStream()
                                .map(item -> item.asString(""))
                                .map(shared)
                                .toList()),
                Instant.ofEpochSecond(json.at("/timestamp/start").asLong(0)),
                Instant.ofEpochSecond(json.at("/timestamp/stop").asLong(0)),
                json.at("/archive/start").asString(""),
                json.at("/archive/stop").asString(""),
                json.at("/lsn/stop").stringValue(null),
                json.at("/info/size").asLong(0),
                json.at("/info/repository/delta").asLong(0),
                json.path("error").asBoolean(false),
                Map.copyOf(annotations));
    }
}
