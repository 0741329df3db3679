/// This package has the statements that an import runs in its source and in its target.
@NullMarked
package io.tamada.features.imports.server;

import org.jspecify.annotations.NullMarked;
