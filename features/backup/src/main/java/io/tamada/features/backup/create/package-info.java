/// This package takes backups, on request and on schedule, and removes them.
@NullMarked
package io.tamada.features.backup.create;

import org.jspecify.annotations.NullMarked;
