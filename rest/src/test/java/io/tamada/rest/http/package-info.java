/// Tests of the HTTP server.
@NullMarked
package io.tamada.rest.http;

import org.jspecify.annotations.NullMarked;
