/// Runs the user's editor in the foreground for operator commands, and waits for it to exit.
@NullMarked
package io.tamada.cli.editor;

import org.jspecify.annotations.NullMarked;
