/// The interfaces through which the core reaches external systems, such as the DCS, PostgreSQL, the
/// other members and the clock. Adapters implement them in production, and simulations implement
/// them in tests.
@NullMarked
package io.tamada.core.port;

import org.jspecify.annotations.NullMarked;
