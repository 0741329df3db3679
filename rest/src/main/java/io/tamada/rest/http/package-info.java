/// The HTTP server, which handles connections and their limits, methods, paths and parameters.
@NullMarked
package io.tamada.rest.http;

import org.jspecify.annotations.NullMarked;
