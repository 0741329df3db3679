@NullMarked
package io.tamada.command;

import org.jspecify.annotations.NullMarked;
