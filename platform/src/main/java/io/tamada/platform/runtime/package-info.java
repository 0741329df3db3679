/// This package connects a long-running process to its environment: the clocks, signals, systemd,
/// and the reaction to an uncaught exception.
@NullMarked
package io.tamada.platform.runtime;

import org.jspecify.annotations.NullMarked;
