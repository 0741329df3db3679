/// This package has the command `tamada db import`.
@NullMarked
package io.tamada.features.imports.command;

import org.jspecify.annotations.NullMarked;
