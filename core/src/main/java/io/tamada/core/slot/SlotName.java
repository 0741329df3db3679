package io.tamada.core.slot;

import io.tamada.core.member.FoldedName;
import io.tamada.core.member.MemberName;

/// The name of a member's physical slot, by Patroni's rule, so that a Patroni leader knows the
/// slots of a Tamada and the other way round.
public final class SlotName {

    private SlotName() {}

    public static String of(MemberName member) {
        return of(member.value());
    }

    /// The same of a text that need not be a member's name.
    public static String of(String name) {
        return FoldedName.of(name);
    }
}
