/// The agent's log, in Patroni's format. One thread writes the lines from a bounded queue, so that
/// a hung disk or a full pipe never blocks the thread that logs.
@NullMarked
package io.tamada.platform.log;

import org.jspecify.annotations.NullMarked;
