/// This package carries out a change of the topology as a durable operation.
@NullMarked
package io.tamada.features.topology.change;

import org.jspecify.annotations.NullMarked;
