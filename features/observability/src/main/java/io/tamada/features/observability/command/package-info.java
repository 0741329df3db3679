/// This package contains the commands that show what has happened: `tamada events`, `tamada why`
/// and `tamada cluster watch`.
@NullMarked
package io.tamada.features.observability.command;

import org.jspecify.annotations.NullMarked;
