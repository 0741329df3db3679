/// The cluster simulator. It runs the real HA loop, rules and DCS codec on one thread in virtual
/// time, against a simulated etcd, PostgreSQL, network and clock. A single seed determines each
/// run, so every failure can be replayed. See docs/internals/adr/0005.
@NullMarked
package io.tamada.chaos.simulation;

import org.jspecify.annotations.NullMarked;
