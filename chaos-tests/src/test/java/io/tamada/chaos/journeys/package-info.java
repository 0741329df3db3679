/// This package has the journeys that every change must pass.
@NullMarked
package io.tamada.chaos.journeys;

import org.jspecify.annotations.NullMarked;
