package io.tamada.rest.document;

import io.tamada.core.postgres.ServerStatus;
import io.tamada.core.wal.Lsn;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A replication slot of the local server.
///
/// @param type `physical` or `logical`.
/// @param active true if the slot is in use.
/// @param retainedBytes the amount of WAL that the slot retains.
/// @param lost true if WAL that the slot needs has been removed.
public record SlotStatus(
        String name,
        String type,
        boolean active,
        @Nullable Long retainedBytes,
        @Nullable Boolean lost) {

    public static List<SlotStatus> of(ServerStatus status) {
        return status.slots().stream().map(slot -> of(slot, status.position())).toList();
    }

    private static SlotStatus of(ServerStatus.SlotState slot, Lsn position) {
        return new SlotStatus(
                slot.name(),
                slot.physical() ? "physical" : "logical",
                slot.active(),
                slot.restartLsn() == null
                        ? null
                        : Math.max(0, position.bytesSince(slot.restartLsn())),
                Fields.trueOrAbsent(slot.lost()));
    }
}
