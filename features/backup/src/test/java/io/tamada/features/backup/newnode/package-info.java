@NullMarked
package io.tamada.features.backup.newnode;

import org.jspecify.annotations.NullMarked;
