package io.tamada.core.loop;

import io.tamada.core.membership.MembershipStatus;

/// Holds the latest status of the membership loop. Any thread may read it.
public final class MembershipStatusHolder {

    private volatile MembershipStatus latest = MembershipStatus.NOTHING;

    public MembershipStatus latest() {
        return latest;
    }

    void publish(MembershipStatus status) {
        latest = status;
    }
}
