/// The commands that change a cluster: its leader, maintenance mode, restarts and the dynamic
/// configuration.
@NullMarked
package io.tamada.cli.change;

import org.jspecify.annotations.NullMarked;
