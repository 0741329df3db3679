/// The state of the local PostgreSQL instance as the agent observes it, and the commands that the
/// agent can send to the instance.
@NullMarked
package io.tamada.core.postgres;

import org.jspecify.annotations.NullMarked;
