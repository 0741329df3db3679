@NullMarked
package io.tamada.agent.pooler;

import org.jspecify.annotations.NullMarked;
