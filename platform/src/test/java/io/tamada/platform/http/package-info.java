/// Tests of the package of the same name.
@NullMarked
package io.tamada.platform.http;

import org.jspecify.annotations.NullMarked;
