/// This package simulates two regions, or a cluster and its follower, in virtual time. Each member
/// runs the real HA loop, the real link between the regions and the real steps of the operations.
@NullMarked
package io.tamada.chaos.regions;

import org.jspecify.annotations.NullMarked;
