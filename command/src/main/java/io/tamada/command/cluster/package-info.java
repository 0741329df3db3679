/// Reads the state of a cluster from the REST API of its members. It serves read-only clients: the
/// demo and the command that configures HAProxy.
@NullMarked
package io.tamada.command.cluster;

import org.jspecify.annotations.NullMarked;
