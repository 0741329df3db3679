package io.tamada.features.topology.runtime;

import io.tamada.core.cluster.ClusterConfig;
import io.tamada.core.cluster.ClusterView;
import io.tamada.core.time.Monotonic;
import io.tamada.dcs.codec.ClusterConfigCodec;
import io.tamada.features.topology.change.FailbackOperation;
import io.tamada.features.topology.change.TopologySite;
import io.tamada.features.topology.plan.FailbackTimer;
import io.tamada.features.topology.plan.SettingsEdit;
import io.tamada.features.topology.plan.TemporaryQuorum;
import io.tamada.features.topology.plan.TopologySettings;
import io.tamada.platform.dependency.ClusterResource;
import io.tamada.platform.settings.ClusterSettings;
import io.tamada.platform.settings.SettingValues;
import io.tamada.rest.api.ApiJson;
import io.tamada.rest.api.ProblemException;
import io.tamada.rest.api.UnavailableException;
import java.time.Duration;
import java.time.Instant;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Makes the changes that are due at a later time: the end of the poolers' grace period, and an
/// automatic failback.
final class LeaderTasks {

    private static final Logger LOG = LoggerFactory.getLogger(LeaderTasks.class);

    private static final Duration RETRY_INTERVAL = Duration.ofSeconds(10);
    private static final String FAILBACK_ACTOR = "automatic failback";

    private final TopologySite site;
    private final FailbackTimer failback = new FailbackTimer();
    private @Nullable Monotonic nextPoolingAttempt;

    LeaderTasks(TopologySite site) {
        this.site = site;
    }

    void observe(ClusterView view, SettingValues values, Monotonic now) {
        boolean isLeader = site.isLeader(view);
        String preferred = isLeader ? values.find(TopologySettings.PREFERRED_NODE) : null;
        if (failback.isDue(view, preferred, values.get(TopologySettings.HOLD_DOWN), now)
                && preferred != null) {
            var _ = site.context().threads().start("failback", () -> failBack(preferred, view));
        }
        if (isLeader
                && hasGracePeriodEnded(values)
                && (nextPoolingAttempt == null || now.isAtOrAfter(nextPoolingAttempt))) {
            nextPoolingAttempt = now.plus(RETRY_INTERVAL);
            var _ = site.context().threads().start("grace-period", this::endPooling);
        }
    }

    /// The time is stored for any leader to read, so it can only be one of the wall clock.
    private static boolean hasGracePeriodEnded(SettingValues values) {
        Instant end = TopologySettings.poolingEnd(values);
        return end != null && !Instant.now().isBefore(end);
    }

    private void failBack(String preferred, ClusterView view) {
        try {
            String operation = site.operations().operationReplacing(ClusterResource.SERVERS);
            if (operation == null) {
                LOG.info("Switching over to the preferred member {}", preferred);
                ClusterConfig config = view.config();
                if (config != null && TemporaryQuorum.appliesTo(preferred, view, config)) {
                    site.submit(
                            FailbackOperation.KIND,
                            ApiJson.MAPPER.createObjectNode(),
                            FAILBACK_ACTOR);
                } else {
                    site.switchOver(site.cluster().name(), preferred, FAILBACK_ACTOR);
                }
            } else {
                LOG.info(
                        "The failback to {} is postponed, because operation {} is running",
                        preferred,
                        operation);
            }
        } catch (ProblemException failure) {
            LOG.warn(
                    "The failback to {} has failed, and is tried again after the hold-down: {}",
                    preferred,
                    failure.getMessage());
        }
    }

    private void endPooling() {
        try {
            ClusterConfig config = site.cluster().view().config();
            if (config != null && hasGracePeriodEnded(ClusterConfigCodec.values(config))) {
                site.edit(
                        SettingsEdit.NONE
                                .set(ClusterSettings.POOLING_ENABLED.key(), false)
                                .remove(TopologySettings.POOLING_END.key()),
                        "end of the grace period");
            }
        } catch (ProblemException | UnavailableException failure) {
            LOG.warn("Pooling cannot be turned off yet: {}", failure.getMessage());
        }
    }
}
