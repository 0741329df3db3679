/// This package runs durable operations inside the agent.
@NullMarked
package io.tamada.features.operations.runner;

import org.jspecify.annotations.NullMarked;
