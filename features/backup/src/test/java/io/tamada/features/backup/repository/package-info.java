/// This package tests the description of a repository.
@NullMarked
package io.tamada.features.backup.repository;

import org.jspecify.annotations.NullMarked;
