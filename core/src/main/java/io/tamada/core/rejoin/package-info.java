/// Tracks the rejoin of a member whose server is down or receives no WAL: what has been tried,
/// whether it makes progress, and whether its data may be replaced.
@NullMarked
package io.tamada.core.rejoin;

import org.jspecify.annotations.NullMarked;
