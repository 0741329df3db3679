/// Tests of the requests to other members.
@NullMarked
package io.tamada.rest.peer;

import org.jspecify.annotations.NullMarked;
