@NullMarked
package io.tamada.cli.explain;

import org.jspecify.annotations.NullMarked;
