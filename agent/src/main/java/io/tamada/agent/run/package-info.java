/// The runtime support for the HA loop: its thread and log, signal handling, systemd notifications
/// and configuration reloads.
@NullMarked
package io.tamada.agent.run;

import org.jspecify.annotations.NullMarked;
