/// The clients of `tamada drill`: a role and a table of their own, and what they notice.
@NullMarked
package io.tamada.postgres.drill;

import org.jspecify.annotations.NullMarked;
