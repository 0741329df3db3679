/// The HA loop, which surrounds the pure decision with I/O through the interfaces in
/// `io.tamada.core.port`.
///
/// Start with [HaLoop]. In each cycle, `FactReader` gathers an observation, `Decider` chooses a
/// plan, `PlanRunner` runs it, and a [Snapshot] is published for the REST API and the metrics.
/// [MembershipLoop] is a separate loop that manages the members of a managed etcd cluster.
@NullMarked
package io.tamada.core.loop;

import org.jspecify.annotations.NullMarked;
