/// Runs PostgreSQL's tools and the user's commands, each in its own session, with a sanitized
/// environment and with its output captured.
@NullMarked
package io.tamada.platform.process;

import org.jspecify.annotations.NullMarked;
