/// The command-line interface. Each command has its own class, and [CommandLines] lists them.
@NullMarked
package io.tamada.cli;

import org.jspecify.annotations.NullMarked;
