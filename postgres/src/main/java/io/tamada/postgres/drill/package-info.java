/// The test clients of `tamada cluster drill`, which use their own role and table and record the
/// results.
@NullMarked
package io.tamada.postgres.drill;

import org.jspecify.annotations.NullMarked;
