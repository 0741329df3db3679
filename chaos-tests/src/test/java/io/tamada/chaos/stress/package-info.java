/// The benchmark of availability under stress, on machines that systemd runs in Docker.
@NullMarked
package io.tamada.chaos.stress;

import org.jspecify.annotations.NullMarked;
