/// This package contains the commands `expand` and `shrink`.
@NullMarked
package io.tamada.features.topology.command;

import org.jspecify.annotations.NullMarked;
