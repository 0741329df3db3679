/// Certificates and private keys in files, for every connection that uses TLS.
@NullMarked
package io.tamada.platform.tls;

import org.jspecify.annotations.NullMarked;
