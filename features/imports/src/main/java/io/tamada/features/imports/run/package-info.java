/// This package runs an import as a durable operation.
@NullMarked
package io.tamada.features.imports.run;

import org.jspecify.annotations.NullMarked;
