/// This package holds the state of a fast failover (docs/internals/adr/0026).
@NullMarked
package io.tamada.core.takeover;

import org.jspecify.annotations.NullMarked;
