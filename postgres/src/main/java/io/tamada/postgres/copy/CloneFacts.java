package io.tamada.postgres.copy;

import io.tamada.postgres.server.UpstreamWal;

/// What determines whether a standby is cloned from the backup repository.
///
/// @param upstream the WAL of the server from which the standby will stream.
/// @param major the version of this member's binaries.
/// @param databaseBytes the present size of all databases; zero if it is unknown.
/// @param hasOldFiles whether the data directory has files that a delta restore can reuse.
/// @param freeWalBytes the free space on the disk that will hold `pg_wal`.
public record CloneFacts(
        UpstreamWal upstream,
        int major,
        long databaseBytes,
        boolean hasOldFiles,
        long freeWalBytes) {}
