/// This package reads dumps, and restores them as an ordinary role.
@NullMarked
package io.tamada.features.imports.dump;

import org.jspecify.annotations.NullMarked;
