package io.tamada.features.api.link;

import com.fasterxml.jackson.annotation.JsonClassDescription;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import io.soabase.recordbuilder.core.RecordBuilder;
import io.tamada.core.cluster.ClusterConfig;
import io.tamada.dcs.codec.ClusterConfigCodec;
import io.tamada.platform.settings.SettingDefinition;
import io.tamada.platform.settings.SettingType;
import io.tamada.platform.settings.SettingValues;
import io.tamada.rest.api.ApiJson;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/// The link between two regions. Annotations describe it, because the OpenAPI document is generated
/// in the module of the endpoint, where the compiler cannot see the comments of this one.
@JsonClassDescription(
        "What a cluster knows about itself and its other region. It is part of the dynamic configuration, so it changes in the same write as `standby_cluster`.")
@RecordBuilder
@JsonIgnoreProperties(ignoreUnknown = true)
public record RegionLink(
        @JsonPropertyDescription("A random value that both regions share.") String id,
        String name,
        String other,
        @JsonPropertyDescription("The REST APIs of the other region's members.")
                List<String> addresses,
        @JsonPropertyDescription("Increases whenever the right to accept writes is granted.")
                int term,
        @JsonPropertyDescription("The name of the region that has this right in this term.")
                String primary,
        @JsonPropertyDescription(
                        "The ID of the planned switch that is ending or has begun the term, or empty.")
                String handover,
        boolean superseded,
        @JsonPropertyDescription("When a forced promotion has begun the term; absent if none has.")
                @Nullable String promotedAt)
        implements RegionLinkBuilder.With {

    public static final String SECTION = "tamada.region";

    private static final SettingDefinition<String> ID =
            setting(
                    "id",
                    SettingType.TEXT,
                    "Identifies the link between [two regions](../how-to/second-region.md). The commands of `tamada cluster region` and the agents maintain all settings of this section; do not edit them.");
    private static final SettingDefinition<String> NAME =
            setting("name", SettingType.TEXT, "Names this region.");
    private static final SettingDefinition<String> OTHER =
            setting("other", SettingType.TEXT, "Names the other region.");
    private static final SettingDefinition<List<String>> ADDRESSES =
            setting(
                    "addresses",
                    SettingType.checkedList("URLs", url -> url.startsWith("http")),
                    "Lists the REST APIs of the other region's members.");
    private static final SettingDefinition<Integer> TERM =
            setting(
                    "term",
                    SettingType.integerFrom(1),
                    "Increases with every promotion of a region. The region with the higher term prevails.");
    private static final SettingDefinition<String> PRIMARY =
            setting(
                    "primary",
                    SettingType.TEXT,
                    "Names the region that may accept writes in this term.");
    private static final SettingDefinition<String> HANDOVER =
            setting(
                    "handover",
                    SettingType.TEXT,
                    "Names the planned switch that is ending or has begun this term.");
    private static final SettingDefinition<Boolean> SUPERSEDED =
            setting(
                    "superseded",
                    SettingType.BOOLEAN,
                    "Records that the other region was promoted by force, and that this one does not follow it yet.");

    private static final SettingDefinition<String> PROMOTED_AT =
            setting(
                    "promoted_at",
                    SettingType.TEXT,
                    "Records the time of the forced promotion that has begun this term. If both regions were promoted in the same term, the later promotion prevails.");

    public static final SettingDefinition<List<String>> REMOVED =
            setting(
                    "removed",
                    SettingType.jsonList(
                            "list of links",
                            "a mapping with the settings of this section",
                            item -> parse(item) != null),
                    "Keeps the last state of each removed link, so that a replaced primary region that returns still becomes read-only.");

    public static final List<SettingDefinition<?>> SETTINGS =
            List.of(
                    ID,
                    NAME,
                    OTHER,
                    ADDRESSES,
                    TERM,
                    PRIMARY,
                    HANDOVER,
                    SUPERSEDED,
                    PROMOTED_AT,
                    REMOVED);

    /// The stored form omits an empty `handover`.
    public RegionLink {
        addresses = List.copyOf(Objects.requireNonNullElse(addresses, List.of()));
        handover = Objects.requireNonNullElse(handover, "");
    }

    /// Creates a link whose term has not begun with a forced promotion.
    public RegionLink(
            String id,
            String name,
            String other,
            List<String> addresses,
            int term,
            String primary,
            String handover,
            boolean superseded) {
        this(id, name, other, addresses, term, primary, handover, superseded, null);
    }

    private static <T> SettingDefinition<T> setting(
            String name, SettingType<T> type, String description) {
        return SettingDefinition.cluster(SECTION + "." + name, type)
                .protect()
                .describedAs(description);
    }

    /// Returns null if the cluster has no other region.
    public static @Nullable RegionLink of(@Nullable ClusterConfig config) {
        SettingValues values =
                ClusterConfigCodec.values(
                        Objects.requireNonNullElse(config, ClusterConfig.DEFAULTS));
        String id = values.find(ID);
        String name = values.find(NAME);
        String other = values.find(OTHER);
        String primary = values.find(PRIMARY);
        Integer term = values.find(TERM);
        return id == null || name == null || other == null || primary == null || term == null
                ? null
                : new RegionLink(
                        id,
                        name,
                        other,
                        Objects.requireNonNullElse(values.find(ADDRESSES), List.of()),
                        term,
                        primary,
                        Objects.requireNonNullElse(values.find(HANDOVER), ""),
                        Boolean.TRUE.equals(values.find(SUPERSEDED)),
                        values.find(PROMOTED_AT));
    }

    /// Reads an item of [#REMOVED], and returns null if it is not valid.
    public static @Nullable RegionLink parse(String item) {
        JsonNode json = ApiJson.parse(item);
        try {
            return Stream.of("id", "name", "other", "primary")
                            .allMatch(key -> json.path(key).isString())
                    ? ApiJson.convert(json, RegionLink.class)
                    : null;
        } catch (IllegalArgumentException _) {
            return null;
        }
    }

    /// Returns why a cluster cannot change what both regions share, or null if it has no other
    /// region. The text continues a sentence such as "The cluster cannot be upgraded while it".
    public static @Nullable String whyTied(@Nullable ClusterConfig config) {
        RegionLink link = of(config);
        return link == null
                ? null
                : "is linked with the region %s, which could not follow this change. Run tamada cluster region remove in the primary region, make the change, and add the standby region again with empty data directories"
                        .formatted(link.other());
    }

    /// Returns why work that needs a primary must not begin because a switch is demoting this
    /// region, or null. The primary keeps running for a moment after the switch has checked for
    /// active operations.
    public static @Nullable String whyDemoted(@Nullable ClusterConfig config) {
        RegionLink link = of(config);
        return config != null
                        && link != null
                        && link.role(config.standbyCluster()) == RegionRole.STEPPING_DOWN
                ? "A switch is moving the primary to the region %s. Run the command there when the switch has finished."
                        .formatted(link.other())
                : null;
    }

    /// Whether this region has the right to accept writes in this term.
    public boolean mayAcceptWrites() {
        return primary.equals(name);
    }

    /// @param isReadOnly whether the configuration has `standby_cluster`.
    public RegionRole role(boolean isReadOnly) {
        if (mayAcceptWrites()) {
            return isReadOnly && !handover.isEmpty()
                    ? RegionRole.STEPPING_DOWN
                    : RegionRole.PRIMARY;
        }
        return superseded ? RegionRole.SUPERSEDED : RegionRole.STANDBY;
    }

    /// Whether both regions were promoted by force in the same term, and have not met since.
    public boolean competesWith(RegionLink theirs) {
        return term == theirs.term && mayAcceptWrites() && theirs.mayAcceptWrites();
    }

    /// Whether the promotion that this link records overrides that of the other region's link. Of
    /// two promotions in the same term, the later one prevails. If their order is not known, each
    /// overrides the other, so the region that learns of the conflict first yields.
    public boolean overrides(RegionLink theirs) {
        return competesWith(theirs) ? !theirs.isKnownToBeLaterThan(this) : term > theirs.term;
    }

    private boolean isKnownToBeLaterThan(RegionLink theirs) {
        try {
            return promotedAt != null
                    && theirs.promotedAt != null
                    && Instant.parse(promotedAt).isAfter(Instant.parse(theirs.promotedAt));
        } catch (DateTimeParseException _) {
            return false;
        }
    }

    /// Identifies one of the two regions, also among the clusters of other links.
    public String identityOf(String region) {
        return id + "/" + region;
    }
}
