/// Chooses the member from which another member streams or takes a base backup.
@NullMarked
package io.tamada.core.follow;

import org.jspecify.annotations.NullMarked;
