/// The key-value primitives of etcd, on bytes and without any knowledge of the cluster. This
/// interface separates the DCS logic, which also runs in the simulator, from the network client,
/// which does not.
@NullMarked
package io.tamada.dcs.kv;

import org.jspecify.annotations.NullMarked;
