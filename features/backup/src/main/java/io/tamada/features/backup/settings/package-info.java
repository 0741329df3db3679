/// This package declares the settings of backups in the dynamic configuration.
@NullMarked
package io.tamada.features.backup.settings;

import org.jspecify.annotations.NullMarked;
