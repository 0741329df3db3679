/// Stores the cluster's shared state in etcd v3 with Patroni's key layout, by implementing the
/// core's ports on etcd's primitives. This package uses neither threads nor gRPC, because it also
/// runs in the simulator.
@NullMarked
package io.tamada.dcs;

import org.jspecify.annotations.NullMarked;
