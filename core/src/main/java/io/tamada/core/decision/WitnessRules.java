package io.tamada.core.decision;

import java.util.List;

/// The rules for a witness. It never competes for the leader lock, and only shows that it runs.
final class WitnessRules {

    private WitnessRules() {}

    static Decision decide(Observation seen) {
        if (seen.runMode() == RunMode.SHUT_DOWN) {
            return new Decision(
                    RuleId.SHUTDOWN_COMPLETE,
                    "",
                    List.of(new Action.Exit(0, RuleId.SHUTDOWN_COMPLETE.message())),
                    Plans.NO_DELAY);
        }
        if (seen.view() == null) {
            return new Decision(RuleId.WITNESS_WITHOUT_ETCD, "", List.of(), Plans.loopWait(seen));
        }
        return new Decision(
                RuleId.WITNESS,
                "",
                List.of(new Action.KeepSession(), new Action.PublishMember(Plans.self(seen))),
                Plans.loopWait(seen));
    }
}
