@NullMarked
package io.tamada.features.api;

import org.jspecify.annotations.NullMarked;
