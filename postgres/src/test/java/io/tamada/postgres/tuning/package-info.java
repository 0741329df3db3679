@NullMarked
package io.tamada.postgres.tuning;

import org.jspecify.annotations.NullMarked;
