/// Translates the OpenSSL cipher list of the REST API to the names that the JVM uses.
@NullMarked
package io.tamada.rest.tls;

import org.jspecify.annotations.NullMarked;
