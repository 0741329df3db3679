/// This package proves by a real restore that the cluster can be recovered.
@NullMarked
package io.tamada.features.backup.proof;

import org.jspecify.annotations.NullMarked;
