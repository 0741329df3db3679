/// Tests of the TLS support of the REST API.
@NullMarked
package io.tamada.rest.tls;

import org.jspecify.annotations.NullMarked;
