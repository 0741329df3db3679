/// This package is what other features may use of the shared address.
@NullMarked
package io.tamada.features.address.shared;

import org.jspecify.annotations.NullMarked;
