/// This package tests the in-place restore without servers.
@NullMarked
package io.tamada.features.backup.inplace;

import org.jspecify.annotations.NullMarked;
