/// This package serves the topology over REST and GraphQL.
@NullMarked
package io.tamada.features.topology.api;

import org.jspecify.annotations.NullMarked;
