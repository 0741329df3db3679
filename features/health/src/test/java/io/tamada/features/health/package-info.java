@NullMarked
package io.tamada.features.health;

import org.jspecify.annotations.NullMarked;
