/// This package contains the commands `tamada backup` and `tamada restore`.
@NullMarked
package io.tamada.features.backup.command;

import org.jspecify.annotations.NullMarked;
