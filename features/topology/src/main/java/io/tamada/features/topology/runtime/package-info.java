/// The parts of the feature that run in every agent, outside of operations.
@NullMarked
package io.tamada.features.topology.runtime;

import org.jspecify.annotations.NullMarked;
