/// Gives up the key of a synchronous leader whose agent and server have both died. A shell waits
/// for the two deaths, the guard proves that nothing is left, and a short-lived program writes to
/// etcd.
@NullMarked
package io.tamada.agent.release;

import org.jspecify.annotations.NullMarked;
