package io.tamada.features.backup.recovery;

import io.tamada.core.wal.Lsn;
import io.tamada.features.backup.catalog.RestorePlan;
import io.tamada.features.backup.catalog.RestoreTarget;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import java.util.Map;

/// The point at which PostgreSQL is told to end a recovery.
sealed interface RecoveryStop {

    /// The recovery stops before the first transaction that has ended after this time.
    record AfterTime(Instant time) implements RecoveryStop {}

    /// The recovery stops before the first record that begins at or after this position.
    record BeforeRecord(Lsn position) implements RecoveryStop {}

    /// The recovery stops after the record that begins at this position.
    record AfterRecord(Lsn position) implements RecoveryStop {}

    record EndOfBackup() implements RecoveryStop {}

    record EndOfArchive() implements RecoveryStop {}

    /// @param pauses whether the server must stay in recovery, which requires a target.
    static RecoveryStop of(RestorePlan plan, boolean pauses) {
        return switch (plan.target()) {
            case RestoreTarget.AtTime(Instant time) -> new AfterTime(time);
            case RestoreTarget.AtLsn(Lsn position) -> new BeforeRecord(position);
            case RestoreTarget.EndOfDivergedWal(_, Lsn lastRecord) -> new AfterRecord(lastRecord);
            case RestoreTarget.AtBackup _ -> new EndOfBackup();
            case RestoreTarget.Latest _ ->
                    pauses ? new BeforeRecord(plan.end()) : new EndOfArchive();
        };
    }

    default Map<String, String> parameters() {
        return switch (this) {
            case AfterTime(Instant time) ->
                    Map.of(
                            "recovery_target_time",
                            DateTimeFormatter.ofPattern(
                                            "uuuu-MM-dd HH:mm:ss.SSSSSS'+00'", Locale.ROOT)
                                    .format(time.atOffset(ZoneOffset.UTC)));
            case BeforeRecord(Lsn position) ->
                    Map.of(
                            "recovery_target_lsn",
                            position.toString(),
                            "recovery_target_inclusive",
                            "off");
            case AfterRecord(Lsn position) -> Map.of("recovery_target_lsn", position.toString());
            case EndOfBackup _ -> Map.of("recovery_target", "immediate");
            case EndOfArchive _ -> Map.of();
        };
    }
}
