/// Starts, supervises and communicates with the guard. The guard is a small program that survives
/// the agent and stops a primary whose write deadline has passed. Its source is in `src/main/c`.
@NullMarked
package io.tamada.agent.guard;

import org.jspecify.annotations.NullMarked;
