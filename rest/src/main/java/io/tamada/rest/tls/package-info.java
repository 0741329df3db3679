/// Loads TLS certificates and keys from PEM files, for the server and for requests to peers.
@NullMarked
package io.tamada.rest.tls;

import org.jspecify.annotations.NullMarked;
