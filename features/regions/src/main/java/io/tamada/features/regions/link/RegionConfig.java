package io.tamada.features.regions.link;

import io.tamada.core.cluster.ClusterConfig;
import io.tamada.core.cluster.RemoteSource;
import io.tamada.core.cluster.SlotSettings;
import io.tamada.dcs.codec.ClusterConfigCodec;
import io.tamada.dcs.kv.Bytes;
import io.tamada.features.api.link.RegionLink;
import io.tamada.features.api.link.RegionRole;
import io.tamada.platform.settings.ClusterSettings;
import io.tamada.postgres.config.ManagedArchiveCommand;
import io.tamada.rest.api.ApiJson;
import io.tamada.rest.api.ProblemException;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonPointer;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.MissingNode;
import tools.jackson.databind.node.ObjectNode;
import tools.jackson.databind.node.StringNode;

/// Reads and changes the parts of a dynamic configuration that concern the other region.
///
/// @param json is changed in place.
public record RegionConfig(ObjectNode json) {

    private static final String SLOT = RemoteSource.REGION_SLOT;

    /// The oldest record of a removed link is dropped beyond this number.
    private static final int MAX_REMOVED_LINKS = 8;

    private static final String REMOVED = RegionLink.REMOVED.key();
    private static final String STANDBY = "standby_cluster";
    private static final String RESTORE_COMMAND = "restore_command";

    /// A repository that hangs delays streaming and a promotion, so the timeout is short.
    /// PostgreSQL would shut down if the script were missing.
    private static final String FETCH =
            "test -x \"$PWD.tamada\"/%1$s && timeout 10 \"$PWD.tamada\"/%1$s %%f \"%%p\""
                    .formatted(ManagedArchiveCommand.RESTORE_SCRIPT);

    /// The standby region keeps copying these settings, because the data and its clients need them.
    public static final List<String> SHARED =
            List.of(
                    "postgresql",
                    "tamada.backup",
                    "tamada.databases",
                    "tamada.pooling",
                    "tamada.tuning");

    private static final List<String> PAUSE =
            List.of("pause", "tamada.pause_reason", "tamada.pause_until");

    /// These settings describe the machines or the present state of one region.
    private static final List<String> OF_ONE_REGION =
            List.of(
                    REMOVED,
                    "tamada.virtual_ip",
                    "tamada.virtual_ip_node",
                    "tamada.client_address",
                    "tamada.client_read_address",
                    "tamada.sites",
                    "tamada.failback",
                    "tamada.topology");

    public static RegionConfig parse(String text) {
        return new RegionConfig(
                ApiJson.parse(text) instanceof ObjectNode json
                        ? json
                        : ApiJson.MAPPER.createObjectNode());
    }

    private static ClusterConfig decoded(JsonNode document) {
        return Objects.requireNonNull(
                ClusterConfigCodec.decode(Bytes.utf8(document.toString()), _ -> {}));
    }

    public @Nullable RegionLink link() {
        return RegionLink.of(ClusterConfig.DEFAULTS.withJson(json.toString()));
    }

    /// @throws ProblemException if the cluster has no other region.
    public RegionLink requireLink() {
        RegionLink link = link();
        if (link == null) {
            throw new ProblemException(
                    409,
                    RegionRules.NO_OTHER_REGION,
                    "The cluster is not linked with another region.");
        }
        return link;
    }

    /// Also gives the primary region its permanent slot. A region that is stepping down keeps the
    /// slot, because the other one may still need the last WAL.
    public void setLink(RegionLink link) {
        set(
                ClusterSettings.slotKeyOf(json) + "." + SLOT,
                link.mayAcceptWrites()
                        ? ApiJson.MAPPER.createObjectNode().put("type", "physical")
                        : MissingNode.getInstance());
        replaceSection(stored(link));
    }

    private static ObjectNode stored(RegionLink link) {
        ObjectNode section = ApiJson.MAPPER.valueToTree(link);
        return section.removeIf(it -> it.isString() && it.asString("").isEmpty());
    }

    /// Keeps the records of removed links, which are part of the same section.
    private void replaceSection(JsonNode section) {
        JsonNode removed = at(REMOVED);
        set(RegionLink.SECTION, section);
        set(REMOVED, removed.isEmpty() ? MissingNode.getInstance() : removed);
    }

    /// Returns the last states of the removed links, the oldest first.
    List<RegionLink> removedLinks() {
        return at(REMOVED)
                .valueStream()
                .flatMap(it -> Stream.ofNullable(RegionLink.parse(it.toString())))
                .toList();
    }

    void setRemovedLinks(List<RegionLink> links) {
        ArrayNode all = ApiJson.MAPPER.createArrayNode();
        links.stream()
                .skip(Math.max(0, links.size() - MAX_REMOVED_LINKS))
                .forEach(it -> all.add(stored(it)));
        set(REMOVED, all.isEmpty() ? MissingNode.getInstance() : all);
    }

    /// Returns the present or the removed link that has this ID.
    @Nullable RegionLink linkWith(String id) {
        return allLinks().filter(it -> it.id().equals(id)).findFirst().orElse(null);
    }

    /// Returns the link whose other region the agents contact. A removed link keeps its addresses
    /// for as long as both regions could accept writes without knowing of each other.
    public @Nullable RegionLink contactedLink() {
        return allLinks()
                .filter(it -> !isRemoved(it) || !it.addresses().isEmpty())
                .findFirst()
                .orElse(null);
    }

    boolean isRemoved(RegionLink link) {
        RegionLink present = link();
        return present == null || !present.id().equals(link.id());
    }

    private Stream<RegionLink> allLinks() {
        return Stream.concat(Stream.ofNullable(link()), removedLinks().stream());
    }

    public RegionConfig copy() {
        return new RegionConfig(json.deepCopy());
    }

    public boolean isReadOnly() {
        return json.has(STANDBY)
                && decoded(json.objectNode().set(STANDBY, json.get(STANDBY))).standbyCluster();
    }

    public RegionRole role() {
        return requireLink().role(isReadOnly());
    }

    public boolean hasRepository() {
        return at("tamada.backup.repository").isString();
    }

    public void acceptWrites() {
        json.remove(STANDBY);
    }

    /// Makes the cluster read-only, without any source of WAL.
    public void detach() {
        json.putObject(STANDBY).put(RESTORE_COMMAND, RemoteSource.NO_ARCHIVE);
    }

    public void streamFrom(String host, int port) {
        ObjectNode section = json.withObjectProperty(STANDBY);
        section.put("host", host).put("port", port).put("primary_slot_name", SLOT);
        if (!usesRepository()) {
            section.remove(RESTORE_COMMAND);
        }
    }

    public boolean hasUpstream() {
        return json.path(STANDBY).has("host");
    }

    public boolean usesRepository() {
        return json.path(STANDBY).path(RESTORE_COMMAND).asString("").equals(FETCH);
    }

    /// Lets a standby cluster also restore WAL from the backup repository.
    public void useRepository() {
        json.withObjectProperty(STANDBY).put(RESTORE_COMMAND, FETCH);
    }

    public void useOnlyStreaming() {
        if (hasUpstream()) {
            json.withObjectProperty(STANDBY).remove(RESTORE_COMMAND);
        }
    }

    /// Limits the WAL that the slot retains, unless the cluster has a limit.
    void limitSlot() {
        if (!decoded(json).limitsSlotWal()) {
            set("tamada.slot_wal_budget", StringNode.valueOf(SlotSettings.FOLLOWER_BUDGET));
        }
    }

    void endPause() {
        PAUSE.forEach(key -> set(key, MissingNode.getInstance()));
    }

    void removeLink() {
        replaceSection(MissingNode.getInstance());
        set(ClusterSettings.slotKeyOf(json) + "." + SLOT, MissingNode.getInstance());
    }

    /// Returns a configuration that has only the [#SHARED] settings.
    public RegionConfig shared() {
        RegionConfig part = parse("{}");
        part.copyShared(this);
        return part;
    }

    void copyShared(RegionConfig source) {
        SHARED.forEach(key -> set(key, source.at(key)));
    }

    /// Returns the names of the entries of the secret store that the repositories need.
    List<String> credentials() {
        return at("tamada.backup").findValuesAsString("credentials");
    }

    /// Returns the first configuration of the other region.
    RegionConfig forStandby(List<String> addresses, String host, int port) {
        RegionLink link = requireLink();
        RegionConfig copy = copy();
        copy.endPause();
        OF_ONE_REGION.forEach(key -> copy.set(key, MissingNode.getInstance()));
        ClusterSettings.SLOT_KEYS.forEach(it -> copy.json.remove(it.key()));
        copy.setLink(
                link.with().name(link.other()).other(link.name()).addresses(addresses).build());

        copy.streamFrom(host, port);
        return copy;
    }

    private JsonNode at(String key) {
        return json.at(pointer(key));
    }

    private void set(String key, JsonNode value) {
        JsonPointer path = pointer(key);
        String name = path.last().getMatchingProperty();
        if (!value.isMissingNode()) {
            json.withObject(path.head()).set(name, value.deepCopy());
        } else if (json.at(path.head()) instanceof ObjectNode section) {
            section.remove(name);
        }
    }

    private static JsonPointer pointer(String key) {
        return JsonPointer.compile("/" + key.replace('.', '/'));
    }
}
