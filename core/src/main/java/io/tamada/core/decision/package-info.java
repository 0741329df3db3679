/// The rules that decide what the agent does in each HA loop cycle.
///
/// Start with [Decider], a pure function from an [Observation] to a [Decision]. It classifies the
/// observation as a `Situation` and calls the rules for that situation. A decision names the
/// [RuleId] that matched and contains a plan, which is a list of [Action] steps. Nothing in this
/// package performs I/O: `io.tamada.core.loop` gathers the facts and runs the plan.
@NullMarked
package io.tamada.core.decision;

import org.jspecify.annotations.NullMarked;
