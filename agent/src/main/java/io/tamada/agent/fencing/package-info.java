/// The fencing layers that stop PostgreSQL when the HA loop does not: the fencing thread and the
/// kernel watchdog. They share no lock with the HA loop. [FencingLayers] reports to the HA loop
/// which layers are available.
@NullMarked
package io.tamada.agent.fencing;

import org.jspecify.annotations.NullMarked;
