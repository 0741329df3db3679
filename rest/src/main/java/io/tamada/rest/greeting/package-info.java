/// The discovery handshake, by which the nodes of a cluster authenticate each other before they
/// share a DCS. Both sides prove that they know the cluster's secret without sending it.
@NullMarked
package io.tamada.rest.greeting;

import org.jspecify.annotations.NullMarked;
