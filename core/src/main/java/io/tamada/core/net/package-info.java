/// Represents the network addresses of servers.
@NullMarked
package io.tamada.core.net;

import org.jspecify.annotations.NullMarked;
