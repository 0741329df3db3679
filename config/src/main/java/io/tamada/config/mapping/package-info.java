/// This package converts validated settings into the types that the other modules expect.
@NullMarked
package io.tamada.config.mapping;

import org.jspecify.annotations.NullMarked;
