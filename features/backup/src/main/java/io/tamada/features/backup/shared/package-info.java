/// This package is what other features may use of the backups.
@NullMarked
package io.tamada.features.backup.shared;

import org.jspecify.annotations.NullMarked;
