/// What the package `tamada-patroni` does to the running members when it is installed or removed.
@NullMarked
package io.tamada.cli.patroni;

import org.jspecify.annotations.NullMarked;
