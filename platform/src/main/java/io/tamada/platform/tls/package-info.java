/// Reads certificates and private keys from files, for all connections that use TLS.
@NullMarked
package io.tamada.platform.tls;

import org.jspecify.annotations.NullMarked;
