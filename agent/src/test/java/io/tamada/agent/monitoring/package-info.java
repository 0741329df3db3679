@NullMarked
package io.tamada.agent.monitoring;

import org.jspecify.annotations.NullMarked;
