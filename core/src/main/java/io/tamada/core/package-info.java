/// The decision core of Tamada, which contains the facts, the rules, the decisions, and the HA loop
/// that runs them.
///
/// Nothing in this module reads a clock, a file, a socket or an environment variable. All input
/// arrives through the interfaces in [io.tamada.core.port], and a decision expresses its effects as
/// [io.tamada.core.decision.Action] steps. New maintainers should start with
/// [io.tamada.core.loop.HaLoop] and [io.tamada.core.decision.Decider].
@NullMarked
package io.tamada.core;

import org.jspecify.annotations.NullMarked;
