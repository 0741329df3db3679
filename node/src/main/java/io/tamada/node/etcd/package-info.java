/// This node's own member of etcd: its command line, its data, its certificates. A companion
/// program like others, except that it is told whether to found a cluster or to join one.
@NullMarked
package io.tamada.node.etcd;

import org.jspecify.annotations.NullMarked;
