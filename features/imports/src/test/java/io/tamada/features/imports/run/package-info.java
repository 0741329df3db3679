@NullMarked
package io.tamada.features.imports.run;

import org.jspecify.annotations.NullMarked;
