/// This package recommends and applies the PostgreSQL parameters that suit each machine.
@NullMarked
package io.tamada.features.tuning;

import org.jspecify.annotations.NullMarked;
