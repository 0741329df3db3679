/// This package copies a database from a foreign server or from a dump into a new managed database.
@NullMarked
package io.tamada.features.imports;

import org.jspecify.annotations.NullMarked;
