/// This package describes a repository, and runs pgBackRest on it.
@NullMarked
package io.tamada.features.backup.repository;

import org.jspecify.annotations.NullMarked;
