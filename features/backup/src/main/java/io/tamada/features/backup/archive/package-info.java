/// This package keeps the WAL archive free of gaps, and keeps it from filling the WAL disk.
@NullMarked
package io.tamada.features.backup.archive;

import org.jspecify.annotations.NullMarked;
