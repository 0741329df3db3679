/// This package finds servers that run replaced binaries, and restarts them in the weekly window.
@NullMarked
package io.tamada.features.maintenance;

import org.jspecify.annotations.NullMarked;
