/// This package creates and re-clones standbys from the repository.
@NullMarked
package io.tamada.features.backup.clone;

import org.jspecify.annotations.NullMarked;
