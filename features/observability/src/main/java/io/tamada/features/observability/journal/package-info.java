/// What this node has decided and seen, for `tamada events` and `tamada why`. It is kept on the
/// node's own disk; the terms of the leaders are in etcd, too, where any member finds them.
@NullMarked
package io.tamada.features.observability.journal;

import org.jspecify.annotations.NullMarked;
