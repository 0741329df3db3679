package io.tamada.features.api;

import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The diverged WAL that a member has kept when it was rewound or re-cloned.
///
/// @param timelines oldest first.
public record DivergedWalReport(List<AbandonedTimeline> timelines) {

    public static final String PATH = "/why/diverged-wal";
    public static final String DETAILS_PATH = PATH + "/details";

    /// The part of a timeline that the cluster's history does not include.
    ///
    /// @param name the value for the option `--diverged-wal` of `tamada restore`.
    /// @param forkLsn the position at which the timeline has diverged.
    /// @param bytes the size of the WAL that is kept.
    /// @param expiresAt when the agent removes the WAL.
    /// @param transactions the number of committed transactions; absent until the WAL has been
    ///     read.
    /// @param summary describes the transactions in sentences that name no table.
    /// @param details absent in the response that needs no credentials.
    public record AbandonedTimeline(
            String name,
            int timeline,
            String forkLsn,
            long bytes,
            Instant expiresAt,
            @Nullable Long transactions,
            @Nullable Instant firstCommit,
            @Nullable Instant lastCommit,
            String summary,
            @Nullable AbandonedDetails details) {}

    /// What the transactions have changed, and how they are recovered.
    ///
    /// @param directory contains the WAL segments on the member.
    /// @param tables those that the most transactions have changed come first.
    /// @param restoreCommand starts a temporary server that has the transactions.
    /// @param whyNoRestore why there is no such command.
    public record AbandonedDetails(
            String directory,
            List<ChangedTable> tables,
            @Nullable String restoreCommand,
            @Nullable String whyNoRestore) {}

    /// The committed changes of one table.
    ///
    /// @param table the qualified name, or the file node if the name is unknown.
    /// @param altered whether the table was created, altered, truncated or dropped.
    public record ChangedTable(
            String database,
            String table,
            long transactions,
            long inserted,
            long updated,
            long deleted,
            boolean altered) {}
}
