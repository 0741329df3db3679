@NullMarked
package io.tamada.features.observability.command;

import org.jspecify.annotations.NullMarked;
