@NullMarked
package io.tamada.features.imports.dump;

import org.jspecify.annotations.NullMarked;
