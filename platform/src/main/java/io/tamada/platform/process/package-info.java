/// Runs PostgreSQL's tools and the user's commands: each in a session of its own, with an
/// environment that does not mislead it, and with its output kept.
@NullMarked
package io.tamada.platform.process;

import org.jspecify.annotations.NullMarked;
