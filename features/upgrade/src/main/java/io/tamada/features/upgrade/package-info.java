/// Upgrades a cluster to a new major version of PostgreSQL.
@NullMarked
package io.tamada.features.upgrade;

import org.jspecify.annotations.NullMarked;
