/// This package is the feature `maintenance`.
@NullMarked
package io.tamada.features.maintenance;

import org.jspecify.annotations.NullMarked;
