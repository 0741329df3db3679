/// This package keeps the WAL that a rewind or a re-clone would destroy.
@NullMarked
package io.tamada.postgres.diverged;

import org.jspecify.annotations.NullMarked;
