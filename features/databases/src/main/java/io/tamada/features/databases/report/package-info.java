/// This package describes the databases for the REST API and for commands.
@NullMarked
package io.tamada.features.databases.report;

import org.jspecify.annotations.NullMarked;
