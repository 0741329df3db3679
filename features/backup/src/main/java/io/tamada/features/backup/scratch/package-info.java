/// This package restores a backup into a directory of its own, and runs a temporary server there.
@NullMarked
package io.tamada.features.backup.scratch;

import org.jspecify.annotations.NullMarked;
