/// This package tests the rules of the setup.
@NullMarked
package io.tamada.features.backup.setup;

import org.jspecify.annotations.NullMarked;
