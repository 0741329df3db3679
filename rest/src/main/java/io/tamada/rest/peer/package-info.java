/// The client side of the REST API, which queries other members, for example in a leader race.
@NullMarked
package io.tamada.rest.peer;

import org.jspecify.annotations.NullMarked;
