package io.tamada.core.cluster;

import io.tamada.core.member.MemberName;
import io.tamada.core.wal.Lsn;
import org.jspecify.annotations.Nullable;

/// The key `tamada/upgrade`, which records the latest major upgrade of the cluster, or its
/// rollback.
///
/// Both change the system identifier. A member whose data has the former identifier keeps its
/// server stopped until that data has been replaced. The key stays, because a member that was down
/// can return at any time.
///
/// @param source the only member that had the present data at the time of the change.
/// @param formerEnd the shutdown checkpoint of the former data; zero if it is not known.
/// @param keeper the member that keeps the former data; null once the change is confirmed.
public record VersionChange(
        SystemIdentifier system,
        int major,
        MemberName source,
        SystemIdentifier formerSystem,
        int formerMajor,
        Lsn formerEnd,
        @Nullable MemberName keeper,
        long epochMillis) {

    public boolean isRollback() {
        return major < formerMajor;
    }

    public VersionChange withKeeper(@Nullable MemberName member) {
        return new VersionChange(
                system, major, source, formerSystem, formerMajor, formerEnd, member, epochMillis);
    }
}
