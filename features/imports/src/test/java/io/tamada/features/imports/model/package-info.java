@NullMarked
package io.tamada.features.imports.model;

import org.jspecify.annotations.NullMarked;
