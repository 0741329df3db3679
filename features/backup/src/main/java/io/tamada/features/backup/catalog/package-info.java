/// This package describes the contents of a repository, and derives what can be restored from it.
/// It performs no input or output.
@NullMarked
package io.tamada.features.backup.catalog;

import org.jspecify.annotations.NullMarked;
