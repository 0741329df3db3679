/// Handles the requests that change a cluster, such as leader changes, configuration changes and
/// restarts. The responses, status codes and short messages match Patroni's, because scripts depend
/// on them.
@NullMarked
package io.tamada.rest.control;

import org.jspecify.annotations.NullMarked;
