/// This package tests the schedule and the deletion of backups.
@NullMarked
package io.tamada.features.backup.create;

import org.jspecify.annotations.NullMarked;
