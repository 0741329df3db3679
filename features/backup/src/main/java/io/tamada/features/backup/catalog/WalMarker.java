package io.tamada.features.backup.catalog;

import io.tamada.core.wal.Lsn;
import java.time.Instant;

/// A commit and a restore point that were written on the primary, in a segment that the primary
/// then closed. A recovery to a time ends only at a later commit, which the marker provides.
///
/// @param name the name of the restore point.
/// @param position the end of the restore point's record.
/// @param time the primary's time just before the commit.
public record WalMarker(String name, WalSegment segment, Lsn position, Instant time) {}
