/// This package plans and runs a rolling restart, which is a kind of durable operation.
@NullMarked
package io.tamada.features.operations.restart;

import org.jspecify.annotations.NullMarked;
