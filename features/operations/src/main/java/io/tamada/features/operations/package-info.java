/// This package runs durable operations, which survive the failure of the agent that started them.
@NullMarked
package io.tamada.features.operations;

import org.jspecify.annotations.NullMarked;
