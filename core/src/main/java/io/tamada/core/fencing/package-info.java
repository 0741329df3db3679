/// The pure rules for the fencing layers that stop a primary if the HA loop does not: the fencing
/// thread, the guard and the watchdog. The rules define what each layer may do, and when.
@NullMarked
package io.tamada.core.fencing;

import org.jspecify.annotations.NullMarked;
