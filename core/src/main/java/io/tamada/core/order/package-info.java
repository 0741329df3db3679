/// The requests that an operator makes for one member's server: a restart or a reinitialization.
@NullMarked
package io.tamada.core.order;

import org.jspecify.annotations.NullMarked;
