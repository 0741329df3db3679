package io.tamada.core.membership;

import java.util.List;

/// One decision about membership, for the journal, the status documents and the dry run.
///
/// @param description what is done or waited for, and for whom; never with a secret in it.
/// @param evidence the facts it rests on, a line each.
public record MembershipStep(MembershipRule rule, String description, List<String> evidence) {

    public MembershipStep {
        evidence = List.copyOf(evidence);
    }

    @Override
    public String toString() {
        return rule.code()
                + " "
                + rule.message()
                + (description.isEmpty() ? "" : ": " + description);
    }
}
