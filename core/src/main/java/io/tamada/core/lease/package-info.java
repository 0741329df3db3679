/// The leader lease: who holds it, until when the primary may accept writes, and how its deadlines
/// are derived from `ttl`, `loop_wait` and `retry_timeout`.
@NullMarked
package io.tamada.core.lease;

import org.jspecify.annotations.NullMarked;
