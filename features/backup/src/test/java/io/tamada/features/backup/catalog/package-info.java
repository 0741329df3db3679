/// This package tests what is derived from the contents of a repository.
@NullMarked
package io.tamada.features.backup.catalog;

import org.jspecify.annotations.NullMarked;
