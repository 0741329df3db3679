package io.tamada.features.operations.store;

import io.tamada.features.operations.model.DurableOperation;
import io.tamada.features.operations.model.ResourceClaims;
import io.tamada.platform.dependency.ClusterResource;
import io.tamada.platform.dependency.ClusterResource.ResourceKind;
import java.util.HashSet;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import tools.jackson.databind.JsonNode;

/// Stores the claims of an active operation as the names of its locks in etcd.
///
/// Earlier releases know only exclusive locks. The resources that they locked keep their names, so
/// the operations of two releases exclude each other. Every other name ends with the ID of the
/// operation, and therefore excludes nothing by itself. An earlier release deletes these names too
/// when it finishes the operation.
final class ClaimKeys {

    private static final Map<ResourceKind, String> RELEASED_NAMES =
            Map.of(
                    ResourceKind.SERVERS,
                    "servers",
                    ResourceKind.REPOSITORY,
                    "backup",
                    ResourceKind.SECOND_REPOSITORY,
                    "second-backup",
                    ResourceKind.UPGRADE_FILES,
                    "upgrade",
                    ResourceKind.REGION_TERM,
                    "region-promote",
                    ResourceKind.DATABASE,
                    "import-",
                    ResourceKind.DEDICATED_CLUSTER,
                    "cluster-");

    private static final String ACTIVE = "active/";
    private static final String ROUTINE_WORK = "routine/";
    private static final String REPLACES = "replaces/";
    private static final String NEEDS = "needs/";

    private ClaimKeys() {}

    /// Returns at least one name, because an operation is active for as long as it has a lock.
    static Set<String> encode(DurableOperation operation, ResourceClaims claims) {
        String id = operation.id();
        Set<String> names = new HashSet<>();
        if (!impliedByKind(operation).equals(ResourceClaims.NONE)) {
            // No earlier release writes this name, so it shows that the other names are complete.
            names.add(ACTIVE + id);
        }
        if (claims.isRoutine()) {
            names.add(ROUTINE_WORK + id);
        }
        for (ClusterResource resource : claims.replaces()) {
            String released = RELEASED_NAMES.get(resource.kind());
            names.add(
                    released == null ? REPLACES + path(resource, id) : released + resource.name());
        }
        claims.needs().forEach(resource -> names.add(NEEDS + path(resource, id)));
        return names.isEmpty() ? Set.of(ACTIVE + id) : names;
    }

    private static String path(ClusterResource resource, String id) {
        return resource.kind().name() + "/" + resource.name() + "/" + id;
    }

    /// Ignores the names of a later release.
    static ResourceClaims decode(DurableOperation operation, Set<String> names) {
        String id = operation.id();
        Set<ClusterResource> replaces = new HashSet<>();
        Set<ClusterResource> needs = new HashSet<>();
        for (String name : names) {
            for (ResourceKind kind : ResourceKind.values()) {
                String released = RELEASED_NAMES.get(kind);
                if (released != null && (released.endsWith("-") || released.equals(name))) {
                    addIfNamed(replaces, kind, name, released, "");
                }
                addIfNamed(replaces, kind, name, REPLACES + kind.name() + "/", "/" + id);
                addIfNamed(needs, kind, name, NEEDS + kind.name() + "/", "/" + id);
            }
        }
        var claims = new ResourceClaims(replaces, needs, names.contains(ROUTINE_WORK + id));
        return names.isEmpty() || names.contains(ACTIVE + id)
                ? claims
                : claims.and(impliedByKind(operation));
    }

    /// Returns what the locks of an operation that an earlier release has started do not say.
    private static ResourceClaims impliedByKind(DurableOperation operation) {
        ResourceClaims none = ResourceClaims.NONE;
        return switch (operation.kind()) {
            case "restore-in-place", "second-restore-in-place" ->
                    ResourceClaims.replacing(ClusterResource.DATA);
            case "upgrade", "upgrade-rollback" ->
                    ResourceClaims.replacing(ClusterResource.DATA, ClusterResource.MAJOR_VERSION);
            case "import-database" -> none.needing(ClusterResource.DATA, ClusterResource.DATABASES);
            case "backup", "second-backup", "backup-proof", "second-backup-proof" ->
                    none.needing(ClusterResource.MAJOR_VERSION).asRoutine();
            case "backup-setup", "second-backup-setup" ->
                    none.needing(ClusterResource.MAJOR_VERSION);
            case "rotate-password" ->
                    ResourceClaims.replacing(
                            ClusterResource.password(parameter(operation, "account", "")));
            case "rotate-secret" ->
                    parameter(operation, "action", "start").equals("start")
                            ? ResourceClaims.replacing(ClusterResource.SECRET)
                            : none;
            default -> none;
        };
    }

    private static String parameter(DurableOperation operation, String name, String fallback) {
        JsonNode value = operation.parameters().path(name);
        return value.isString() ? value.asString("").toLowerCase(Locale.ROOT) : fallback;
    }

    private static void addIfNamed(
            Set<ClusterResource> to, ResourceKind kind, String name, String prefix, String suffix) {
        int end = name.length() - suffix.length();
        if (name.startsWith(prefix) && name.endsWith(suffix) && end >= prefix.length()) {
            to.add(new ClusterResource(kind, name.substring(prefix.length(), end)));
        }
    }
}
