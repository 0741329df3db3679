/// This package implements `tamada db`.
@NullMarked
package io.tamada.features.databases.command;

import org.jspecify.annotations.NullMarked;
