/// The commands that show the state of a cluster, such as its members and its history.
@NullMarked
package io.tamada.cli.view;

import org.jspecify.annotations.NullMarked;
