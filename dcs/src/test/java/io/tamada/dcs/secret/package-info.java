/// Tests of the secret store.
@NullMarked
package io.tamada.dcs.secret;

import org.jspecify.annotations.NullMarked;
