/// This package limits the memory that JSON from other processes can occupy.
@NullMarked
package io.tamada.platform.json;

import org.jspecify.annotations.NullMarked;
