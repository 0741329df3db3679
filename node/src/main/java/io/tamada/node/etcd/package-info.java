/// Manages this node's etcd member: its command line, its data and its certificates. The member is
/// a supervised child process that is also told whether to bootstrap a cluster or to join one.
@NullMarked
package io.tamada.node.etcd;

import org.jspecify.annotations.NullMarked;
