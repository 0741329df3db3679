/// Copies a database from any server by logical replication, and compares the copy with its source.
/// The comparisons read only the two servers, so they do not depend on how the copy was made.
@NullMarked
package io.tamada.features.logical;

import org.jspecify.annotations.NullMarked;
