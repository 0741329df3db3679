@NullMarked
package io.tamada.features.logical;

import org.jspecify.annotations.NullMarked;
