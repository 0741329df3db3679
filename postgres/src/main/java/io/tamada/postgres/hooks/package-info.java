/// Runs the user's callbacks and hook scripts, and detects the events that trigger them.
@NullMarked
package io.tamada.postgres.hooks;

import org.jspecify.annotations.NullMarked;
