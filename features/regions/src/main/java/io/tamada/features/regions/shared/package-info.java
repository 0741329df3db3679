/// What other features need to know about the link between two regions.
@NullMarked
package io.tamada.features.regions.shared;

import org.jspecify.annotations.NullMarked;
