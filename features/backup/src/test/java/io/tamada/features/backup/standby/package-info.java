/// This package tests the choice of the standby for a backup.
@NullMarked
package io.tamada.features.backup.standby;

import org.jspecify.annotations.NullMarked;
