/// Decides whether a health check passes, as a pure function of the agent's state.
@NullMarked
package io.tamada.rest.health;

import org.jspecify.annotations.NullMarked;
