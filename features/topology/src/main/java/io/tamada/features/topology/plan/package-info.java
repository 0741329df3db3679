/// This package contains the pure rules that turn a request into a change of the topology.
@NullMarked
package io.tamada.features.topology.plan;

import org.jspecify.annotations.NullMarked;
