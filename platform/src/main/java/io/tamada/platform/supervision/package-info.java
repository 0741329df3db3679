/// Supervises long-running child processes, which survive the agent and are adopted by the next
/// agent. `Supervisor` starts, adopts, monitors and stops such a process. `SupervisedProgram`
/// supplies the behavior that is specific to a program such as etcd or HAProxy.
@NullMarked
package io.tamada.platform.supervision;

import org.jspecify.annotations.NullMarked;
