/// This package keeps the journal of one node: what its agent has decided, done and noticed. The
/// journal is stored on the local disk, and `tamada events` and `tamada why` read it. No decision
/// depends on the journal.
@NullMarked
package io.tamada.features.observability.journal;

import org.jspecify.annotations.NullMarked;
