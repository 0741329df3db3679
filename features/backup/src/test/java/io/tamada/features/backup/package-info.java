/// This package tests the backup feature without a cluster.
@NullMarked
package io.tamada.features.backup;

import org.jspecify.annotations.NullMarked;
