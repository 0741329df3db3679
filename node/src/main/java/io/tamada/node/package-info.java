/// Implements `tamada node`, the main process of a container with managed etcd. It reads
/// environment variables, writes the agent's configuration, and runs etcd and HAProxy next to the
/// agent. It also handles an operator's request to leave the cluster.
@NullMarked
package io.tamada.node;

import org.jspecify.annotations.NullMarked;
