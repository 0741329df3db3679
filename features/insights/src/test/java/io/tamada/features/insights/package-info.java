@NullMarked
package io.tamada.features.insights;

import org.jspecify.annotations.NullMarked;
