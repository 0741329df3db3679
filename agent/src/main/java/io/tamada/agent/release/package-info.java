/// Releases the leader lock of a synchronous leader whose agent and server have both died. A shell
/// waits for both processes to exit, the guard confirms that no server process is left, and a
/// short-lived program then writes to etcd.
@NullMarked
package io.tamada.agent.release;

import org.jspecify.annotations.NullMarked;
