package io.tamada.core.port;

import io.tamada.core.membership.MembershipStep;

/// Where the membership loop tells what it does. Implementations must not block.
public interface MembershipJournal {

    /// After every turn, also when nothing has changed; what is worth a line is the journal's
    /// affair.
    void decided(MembershipStep step);

    /// Records a requested change together with its evidence.
    ///
    /// @param result in words: done, refused or unknown, and why.
    void acted(MembershipStep step, String result);
}
