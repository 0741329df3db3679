@NullMarked
package io.tamada.features.backup.monitoring;

import org.jspecify.annotations.NullMarked;
