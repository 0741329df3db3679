/// This package creates, attaches, rotates and drops databases on the primary.
///
/// Roles change in one transaction with the catalog. `CREATE DATABASE` and `DROP DATABASE` cannot
/// be part of a transaction, so the catalog records the intention first. A change that was
/// interrupted can therefore be repeated.
@NullMarked
package io.tamada.features.databases.change;

import org.jspecify.annotations.NullMarked;
