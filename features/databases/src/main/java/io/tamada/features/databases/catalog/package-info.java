/// This package stores the records of managed databases inside PostgreSQL, so that they are
/// replicated, backed up and restored together with the roles that they describe.
@NullMarked
package io.tamada.features.databases.catalog;

import org.jspecify.annotations.NullMarked;
