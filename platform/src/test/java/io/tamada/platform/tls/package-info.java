/// Tests of the package of the same name.
@NullMarked
package io.tamada.platform.tls;

import org.jspecify.annotations.NullMarked;
