/// Tests of the health check rules.
@NullMarked
package io.tamada.rest.health;

import org.jspecify.annotations.NullMarked;
