package io.tamada.features.regions.shared;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import io.soabase.recordbuilder.core.RecordBuilder;
import io.tamada.core.cluster.ClusterConfig;
import io.tamada.dcs.codec.ClusterConfigCodec;
import io.tamada.platform.settings.SettingDefinition;
import io.tamada.platform.settings.SettingType;
import io.tamada.platform.settings.SettingValues;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// What a cluster knows about itself and its other region. It is part of the dynamic configuration,
/// so it changes in the same write as `standby_cluster`.
///
/// @param id a random value that both regions share.
/// @param addresses the REST APIs of the other region's members.
/// @param term increases whenever the right to accept writes is granted.
/// @param primary the name of the region that has this right in this term.
/// @param handover the ID of the planned switch that is ending or has begun the term, or empty.
@RecordBuilder
@JsonIgnoreProperties(ignoreUnknown = true)
public record RegionLink(
        String id,
        String name,
        String other,
        List<String> addresses,
        int term,
        String primary,
        String handover,
        boolean superseded)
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

    public static final List<SettingDefinition<?>> SETTINGS =
            List.of(ID, NAME, OTHER, ADDRESSES, TERM, PRIMARY, HANDOVER, SUPERSEDED);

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
                        Boolean.TRUE.equals(values.find(SUPERSEDED)));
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

    /// Whether the right to accept writes that this link records overrides that of another link.
    /// If both regions were promoted by force in the same term, their names decide.
    public boolean overrides(RegionLink earlier) {
        return term == earlier.term ? primary.compareTo(earlier.primary) < 0 : term > earlier.term;
    }

    /// Identifies one of the two regions, also among the clusters of other links.
    public String identityOf(String region) {
        return id + "/" + region;
    }
}
