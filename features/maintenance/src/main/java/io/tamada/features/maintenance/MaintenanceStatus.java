package io.tamada.features.maintenance;

import java.time.Instant;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// The servers that run replaced binaries, and the maintenance window.
///
/// @param members those that have responded. Patroni and earlier releases are not listed.
/// @param window absent if the maintenance window is off.
/// @param lastRun absent if no window has needed a restart, or if etcd is unreachable.
record MaintenanceStatus(
        List<ServerBinaries> members,
        @Nullable WindowSchedule window,
        @Nullable WindowRun lastRun) {

    static final String PATH = "/v1/maintenance";

    /// The weekly maintenance window.
    ///
    /// @param day the day of the week, such as `sunday`.
    /// @param time the time of day, such as `03:00`.
    /// @param timeZone the time zone of `day` and `time`.
    /// @param open whether a rolling restart may begin now.
    /// @param start the start of the window that is open, or else of the next one.
    /// @param end the end of that window.
    record WindowSchedule(
            String day, String time, String timeZone, boolean open, Instant start, Instant end) {

        static WindowSchedule of(MaintenanceWindow window, Instant now) {
            return new WindowSchedule(
                    window.day().name().toLowerCase(Locale.ROOT),
                    window.time().toString(),
                    window.zone().getId(),
                    window.isOpen(now),
                    window.start(now),
                    window.start(now).plus(window.duration()));
        }
    }
}
