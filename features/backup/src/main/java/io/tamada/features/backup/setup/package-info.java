/// This package connects a cluster to a repository.
@NullMarked
package io.tamada.features.backup.setup;

import org.jspecify.annotations.NullMarked;
