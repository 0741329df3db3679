/// Implements `tamada doctor`, which finds current and potential problems and recommends fixes.
@NullMarked
package io.tamada.cli.doctor;

import org.jspecify.annotations.NullMarked;
