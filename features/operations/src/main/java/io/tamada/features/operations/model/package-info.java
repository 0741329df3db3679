/// This package defines a durable operation, its state transitions, and the interfaces that a kind
/// of operation implements. It has no clock, thread or input of its own.
@NullMarked
package io.tamada.features.operations.model;

import org.jspecify.annotations.NullMarked;
