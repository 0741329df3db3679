/// This package bootstraps a new cluster from a repository.
@NullMarked
package io.tamada.features.backup.rebuild;

import org.jspecify.annotations.NullMarked;
