/// The long-running tasks on the instance, such as initdb, start, stop and promotion. Only one of
/// them runs at a time.
@NullMarked
package io.tamada.postgres.operation;

import org.jspecify.annotations.NullMarked;
