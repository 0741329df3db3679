/// Accesses the running server: its processes, sessions and status, and the commands that complete
/// quickly. [InstanceParts] provides these to the long-running tasks.
@NullMarked
package io.tamada.postgres.server;

import org.jspecify.annotations.NullMarked;
