@NullMarked
package io.tamada.features.backup.rebuild;

import org.jspecify.annotations.NullMarked;
