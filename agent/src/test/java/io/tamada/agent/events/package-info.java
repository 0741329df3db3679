@NullMarked
package io.tamada.agent.events;

import org.jspecify.annotations.NullMarked;
