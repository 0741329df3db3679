/// Companion programs: what runs beside the agent for months, outlives it, and is found again by
/// the next one. `Companion` starts, adopts, watches and ends such a process; `CompanionProgram`
/// is what a program such as etcd or HAProxy adds to that.
@NullMarked
package io.tamada.platform.supervision;

import org.jspecify.annotations.NullMarked;
