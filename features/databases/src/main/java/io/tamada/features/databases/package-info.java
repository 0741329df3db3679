/// This package provides databases, logins and connection variables to applications.
@NullMarked
package io.tamada.features.databases;

import org.jspecify.annotations.NullMarked;
