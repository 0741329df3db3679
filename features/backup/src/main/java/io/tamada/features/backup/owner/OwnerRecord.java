package io.tamada.features.backup.owner;

import io.tamada.rest.api.ApiJson;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/// The file in a repository that names the one cluster which may write to it.
///
/// @param clusterId the [OwnerTokens#clusterId] of the owner.
/// @param token one of the [OwnerTokens] of the owner.
/// @param location the location under which the owner uses the repository.
/// @param writer the name and the address of the member that has written the file, for messages.
/// @param writtenAt when the file was written, for messages.
/// @param region identifies the owner among two linked regions; empty if it has no other region.
/// @param regionTerm the term of the link in which the file was written.
public record OwnerRecord(
        String clusterId,
        String token,
        String location,
        String writer,
        String writtenAt,
        String region,
        int regionTerm) {

    public static final String FILE = "tamada-owner.json";

    /// Returns null if the text is not such a record.
    public static @Nullable OwnerRecord parse(String json) {
        JsonNode fields = ApiJson.parse(json);
        String token = fields.path("token").asString("");
        return OwnerTokens.isToken(token)
                ? new OwnerRecord(
                        fields.path("cluster_id").asString(""),
                        token,
                        fields.path("location").asString(""),
                        fields.path("writer").asString(""),
                        fields.path("written_at").asString(""),
                        fields.path("region").asString(""),
                        fields.path("region_term").asInt(0))
                : null;
    }
}
