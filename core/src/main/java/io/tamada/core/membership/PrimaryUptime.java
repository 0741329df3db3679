package io.tamada.core.membership;

import io.tamada.core.member.MemberName;
import io.tamada.core.time.Monotonic;
import java.time.Duration;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Tracks whether the primary has been running for long enough that etcd's leader may be moved. A
/// move interrupts etcd briefly, which endangers the lease of a primary that is still busy with its
/// promotion and with reconnecting clients.
public final class PrimaryUptime {

    private static final Duration SETTLED_AFTER = Duration.ofSeconds(10);

    private @Nullable MemberName primary;
    private @Nullable Monotonic since;

    /// Records an observation, and returns whether the primary has settled.
    ///
    /// @param running the member whose server is running as the primary; null if there is none.
    public boolean observe(@Nullable MemberName running, Monotonic now) {
        if (since == null || !Objects.equals(running, primary)) {
            primary = running;
            since = now;
        }
        return running != null && now.isAtOrAfter(since.plus(SETTLED_AFTER));
    }
}
