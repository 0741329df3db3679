@NullMarked
package io.tamada.postgres.diverged;

import org.jspecify.annotations.NullMarked;
