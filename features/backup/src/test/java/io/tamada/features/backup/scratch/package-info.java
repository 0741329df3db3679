/// This package tests the parts of a temporary server that need no PostgreSQL.
@NullMarked
package io.tamada.features.backup.scratch;

import org.jspecify.annotations.NullMarked;
