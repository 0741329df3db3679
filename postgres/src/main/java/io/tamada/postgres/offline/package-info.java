/// This package prepares a copy of a data directory while no agent manages it.
@NullMarked
package io.tamada.postgres.offline;

import org.jspecify.annotations.NullMarked;
