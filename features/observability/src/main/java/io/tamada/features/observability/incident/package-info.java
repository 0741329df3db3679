/// What has gone wrong on this node, as its agent has noticed it: the causes that `tamada why`
/// names. They go into the journal; nothing is decided by them.
@NullMarked
package io.tamada.features.observability.incident;

import org.jspecify.annotations.NullMarked;
