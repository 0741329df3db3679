package io.tamada.chaos.simulation;

import io.tamada.core.cluster.ClusterConfig;
import io.tamada.core.lease.LeaseTiming;
import java.time.Duration;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// The dynamic configuration that stands in the store.
record JsonSettings(
        LeaseTiming timing,
        long maximumLag,
        long primaryStartTimeoutSeconds,
        boolean checkTimeline,
        boolean removeOnRewindFailure,
        ClusterConfig.SyncSettings synchronous,
        Pause pause,
        boolean failsafe,
        boolean useSlots,
        boolean automaticFailover) {

    /// @param until when it ends by itself; null for one that somebody has to end. An operator who
    ///     ends it earlier, as with Patroni's tools, leaves that behind.
    record Pause(boolean on, @Nullable String until) {

        static final Pause NONE = new Pause(false, null);

        String note() {
            return until == null ? "" : ",\"pause_until\":\"" + until + "\"";
        }
    }

    /// How long the slot of an absent member is kept: shorter than the default, so that members
    /// are away for longer now and then.
    private static final Duration MEMBER_SLOTS_TTL = Duration.ofMinutes(2);

    /// One that no member uses, and every primary has to have.
    static final String PERMANENT_SLOT = "kept";

    /// How long something may show no progress: shorter than the default, so that it is waited for
    /// more often than once in a run.
    static final Duration TIMEOUT = Duration.ofMinutes(1);

    String json(boolean fastFailover) {
        return """
        {"ttl":%d,"loop_wait":%d,"retry_timeout":%d,"maximum_lag_on_failover":%d,\
        "primary_start_timeout":%d,"check_timeline":%b,"pause":%b,"failsafe_mode":%b,\
        "tamada":{"rejoin_patience":%d%s%s%s%s},\
        "synchronous_mode":"%s","synchronous_mode_strict":%b,%s\
        "member_slots_ttl":%d,"slots":{"%s":{"type":"physical"}},\
        "postgresql":{"use_pg_rewind":true,"use_slots":%b,\
        "remove_data_directory_on_rewind_failure":%b}}\
        """
                .formatted(
                        timing.ttl().toSeconds(),
                        timing.loopWait().toSeconds(),
                        timing.retryTimeout().toSeconds(),
                        maximumLag,
                        primaryStartTimeoutSeconds,
                        checkTimeline,
                        pause.on(),
                        failsafe,
                        TIMEOUT.toSeconds(),
                        pause.note(),
                        fastFailover ? ",\"fast_failover\":true" : "",
                        automaticFailover ? "" : ",\"automatic_failover\":false",
                        synchronous.followsMembership() ? ",\"automatic_node_count\":true" : "",
                        synchronous.mode().name().toLowerCase(Locale.ROOT),
                        synchronous.strict(),
                        synchronous.followsMembership()
                                ? ""
                                : "\"synchronous_node_count\":%d,"
                                        .formatted(synchronous.nodeCount()),
                        MEMBER_SLOTS_TTL.toSeconds(),
                        PERMANENT_SLOT,
                        useSlots,
                        removeOnRewindFailure);
    }

    JsonSettings paused(@Nullable String until) {
        return pausing(new Pause(true, until));
    }

    JsonSettings resumed() {
        return pausing(new Pause(false, pause.until()));
    }

    private JsonSettings pausing(Pause now) {
        return new JsonSettings(
                timing,
                maximumLag,
                primaryStartTimeoutSeconds,
                checkTimeline,
                removeOnRewindFailure,
                synchronous,
                now,
                failsafe,
                useSlots,
                automaticFailover);
    }

    JsonSettings with(LeaseTiming other) {
        return new JsonSettings(
                other,
                maximumLag,
                primaryStartTimeoutSeconds,
                checkTimeline,
                removeOnRewindFailure,
                synchronous,
                pause,
                failsafe,
                useSlots,
                automaticFailover);
    }

    JsonSettings synchronous(ClusterConfig.SyncSettings other) {
        return new JsonSettings(
                timing,
                maximumLag,
                primaryStartTimeoutSeconds,
                checkTimeline,
                removeOnRewindFailure,
                other,
                pause,
                failsafe,
                useSlots,
                automaticFailover);
    }

    JsonSettings checkingTimeline(boolean now) {
        return new JsonSettings(
                timing,
                maximumLag,
                primaryStartTimeoutSeconds,
                now,
                removeOnRewindFailure,
                synchronous,
                pause,
                failsafe,
                useSlots,
                automaticFailover);
    }

    JsonSettings withoutAutomaticFailover() {
        return new JsonSettings(
                timing,
                maximumLag,
                primaryStartTimeoutSeconds,
                checkTimeline,
                removeOnRewindFailure,
                synchronous,
                pause,
                failsafe,
                useSlots,
                false);
    }

    JsonSettings allowing(long lag) {
        return new JsonSettings(
                timing,
                lag,
                primaryStartTimeoutSeconds,
                checkTimeline,
                removeOnRewindFailure,
                synchronous,
                pause,
                failsafe,
                useSlots,
                automaticFailover);
    }
}
