/// This package holds the tests of the package `changes`.
@NullMarked
package io.tamada.features.backup.diverged;

import org.jspecify.annotations.NullMarked;
