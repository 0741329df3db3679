/// The command `tamada cluster region`.
@NullMarked
package io.tamada.features.regions.command;

import org.jspecify.annotations.NullMarked;
