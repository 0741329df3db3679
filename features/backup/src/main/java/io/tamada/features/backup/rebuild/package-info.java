/// This package restores and recovers the first data directory of a cluster on new machines.
@NullMarked
package io.tamada.features.backup.rebuild;

import org.jspecify.annotations.NullMarked;
