@NullMarked
package io.tamada.agent.incident;

import org.jspecify.annotations.NullMarked;
