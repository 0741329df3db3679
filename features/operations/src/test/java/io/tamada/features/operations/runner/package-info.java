@NullMarked
package io.tamada.features.operations.runner;

import org.jspecify.annotations.NullMarked;
