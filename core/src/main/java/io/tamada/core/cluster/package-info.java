/// The cluster state that is stored in the DCS (etcd): the leader, the members, the dynamic
/// configuration and the timeline history. `ClusterRecord` is the summary of that state that each
/// member keeps on its own disk.
@NullMarked
package io.tamada.core.cluster;

import org.jspecify.annotations.NullMarked;
