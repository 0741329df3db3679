/// This package finds out whether an import can succeed. It changes nothing on either side.
@NullMarked
package io.tamada.features.imports.check;

import org.jspecify.annotations.NullMarked;
