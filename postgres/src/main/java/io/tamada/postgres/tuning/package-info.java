/// Derives the parameters of a server from the memory, processors and disk of its node.
@NullMarked
package io.tamada.postgres.tuning;

import org.jspecify.annotations.NullMarked;
