/// Implements `tamada setup`, which configures this machine as a node or migrates it from Patroni.
@NullMarked
package io.tamada.cli.setup;

import org.jspecify.annotations.NullMarked;
