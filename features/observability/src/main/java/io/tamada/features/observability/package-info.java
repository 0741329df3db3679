/// The observability feature records what happens in the cluster and shows it to operators. It has
/// one pipeline, which [io.tamada.features.observability.Observability] assembles:
///
/// 1. The feature's thread receives every snapshot of the HA loop, and detects what has changed. It
///    waits for neither the disk nor the network.
/// 2. The thread `journal` records the entries on the local disk (package `journal`).
/// 3. The thread `history` publishes terms, configuration changes and cluster events in etcd, from
///    where the events go to the webhooks (package `events`).
///
/// The two writers are separate, so that a disk that hangs is still reported in etcd, and an outage
/// of etcd is still recorded on the disk. The other packages only read.
@NullMarked
package io.tamada.features.observability;

import org.jspecify.annotations.NullMarked;
