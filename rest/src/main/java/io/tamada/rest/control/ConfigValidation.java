package io.tamada.rest.control;

import io.tamada.core.cluster.ClusterView;
import io.tamada.core.loop.Snapshot;
import io.tamada.core.loop.SnapshotHolder;
import io.tamada.core.member.Member;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.node.ObjectNode;

/// Decides whether a dynamic configuration may be stored.
public record ConfigValidation(ConfigCheck check, SnapshotHolder snapshots) {

    /// This allows thousands of lines of pg_hba. Every member reads the whole configuration between
    /// two renewals of its lease, and with its history it has to fit into one request to etcd.
    private static final int MAX_SIZE = 500_000;

    private static final int PATCH_OF_A_PAUSE = 1000;

    /// @param status the HTTP status with which the change is refused if there are errors.
    public record ConfigErrors(int status, List<String> messages) {}

    /// @param before the stored configuration, if the new one is a change of it.
    public ConfigErrors errors(@Nullable String before, ObjectNode config) {
        String tooOld = whyNoQuorum(config);
        if (tooOld != null) {
            return new ConfigErrors(422, List.of(tooOld));
        }
        String json = JsonBody.write(config);
        int bytes = bytes(json);
        // A configuration that is already too large may still be paused, and made smaller.
        if (bytes > MAX_SIZE && (before == null || bytes > bytes(before) + PATCH_OF_A_PAUSE)) {
            return new ConfigErrors(
                    413,
                    List.of(
                            "the configuration would have %d bytes, and the limit is %d"
                                    .formatted(bytes, MAX_SIZE)));
        }
        return new ConfigErrors(422, check.newErrors(before, json));
    }

    /// A Patroni below 4.0 would promote any standby that the `sync` key lists.
    private @Nullable String whyNoQuorum(ObjectNode config) {
        Snapshot now = snapshots.latest();
        ClusterView view = now == null ? null : now.view();
        if (view == null
                || !config.path("synchronous_mode").asString("").equalsIgnoreCase("quorum")) {
            return null;
        }
        for (Member member : view.members()) {
            if (!member.knowsQuorum()) {
                return "synchronous_mode: quorum: %s runs Patroni %s, which does not support quorum commit; Patroni 4.0 or later is required"
                        .formatted(member.name(), member.version());
            }
        }
        return null;
    }

    private static int bytes(String json) {
        return json.getBytes(StandardCharsets.UTF_8).length;
    }
}
