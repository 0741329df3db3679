@NullMarked
package io.tamada.features.backup.clone;

import org.jspecify.annotations.NullMarked;
