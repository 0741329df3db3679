@NullMarked
package io.tamada.agent.feature;

import org.jspecify.annotations.NullMarked;
