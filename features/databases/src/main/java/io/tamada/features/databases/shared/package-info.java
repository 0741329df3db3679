/// This package lets other features fill a managed database, and print its variables.
@NullMarked
package io.tamada.features.databases.shared;

import org.jspecify.annotations.NullMarked;
