/// This package examines and reports the diverged WAL that a member has kept, also in a cluster
/// without backups.
@NullMarked
package io.tamada.features.backup.diverged;

import org.jspecify.annotations.NullMarked;
