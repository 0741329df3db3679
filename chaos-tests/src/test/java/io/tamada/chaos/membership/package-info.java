/// The membership simulator. It runs the real membership loop of many nodes for thousands of
/// virtual days, with incorrect discovery results, network partitions and lost disks.
@NullMarked
package io.tamada.chaos.membership;

import org.jspecify.annotations.NullMarked;
