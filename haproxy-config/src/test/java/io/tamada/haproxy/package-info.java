/// Tests against a real HAProxy, with stub members built from the JDK's HTTP server and sockets.
@NullMarked
package io.tamada.haproxy;

import org.jspecify.annotations.NullMarked;
