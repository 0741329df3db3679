@NullMarked
package io.tamada.features.pooler;

import org.jspecify.annotations.NullMarked;
