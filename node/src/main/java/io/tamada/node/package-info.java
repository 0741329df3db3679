/// `tamada node`: the process of a container that is a whole node. It reads environment variables,
/// writes the agent's configuration, and runs etcd and HAProxy beside the agent. It also answers
/// operators who want the node to leave.
@NullMarked
package io.tamada.node;

import org.jspecify.annotations.NullMarked;
