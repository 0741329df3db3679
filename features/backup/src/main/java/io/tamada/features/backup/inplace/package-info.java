/// This package rolls the whole cluster back to an earlier state.
@NullMarked
package io.tamada.features.backup.inplace;

import org.jspecify.annotations.NullMarked;
