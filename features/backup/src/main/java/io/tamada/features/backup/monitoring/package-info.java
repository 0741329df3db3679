/// This package reports backups in the metrics and in `tamada doctor`.
@NullMarked
package io.tamada.features.backup.monitoring;

import org.jspecify.annotations.NullMarked;
