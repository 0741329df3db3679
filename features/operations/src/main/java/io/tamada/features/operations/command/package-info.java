/// This package has `tamada operation`, and the client with which commands start and follow an
/// operation.
@NullMarked
package io.tamada.features.operations.command;

import org.jspecify.annotations.NullMarked;
