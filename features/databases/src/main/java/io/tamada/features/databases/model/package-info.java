/// This package defines managed databases and their rules. It does no input or output.
@NullMarked
package io.tamada.features.databases.model;

import org.jspecify.annotations.NullMarked;
