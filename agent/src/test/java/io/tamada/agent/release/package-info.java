@NullMarked
package io.tamada.agent.release;

import org.jspecify.annotations.NullMarked;
