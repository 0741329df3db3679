/// This package tests the rules of proofs.
@NullMarked
package io.tamada.features.backup.proof;

import org.jspecify.annotations.NullMarked;
