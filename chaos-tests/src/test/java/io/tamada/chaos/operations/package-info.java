/// This package runs every pair of kinds of operation in one model cluster.
@NullMarked
package io.tamada.chaos.operations;

import org.jspecify.annotations.NullMarked;
