/// Runs a demonstration cluster on one machine, with etcd, agents, HAProxy and a writing client, so
/// that users can observe it and inject failures.
///
/// `DemoRun` controls the demo. `NodeYaml`, `MembersTable`, `DemoLedger` and `KillScript` are pure
/// logic, while `DemoProcess`, `DemoWriter`, `Screen` and `Keyboard` perform I/O. The demo uses
/// only the interfaces that users have: YAML files, REST, SQL and signals.
@NullMarked
package io.tamada.demo;

import org.jspecify.annotations.NullMarked;
