/// Tests of real clusters on one machine. They run etcd, the agents and PostgreSQL as separate
/// processes, and kill, suspend and restart them while a ledger records the acknowledged writes.
/// The evidence is always the ledger and the servers, never an agent's own report.
@NullMarked
package io.tamada.chaos.cluster;

import org.jspecify.annotations.NullMarked;
