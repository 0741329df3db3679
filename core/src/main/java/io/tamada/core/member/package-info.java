/// Describes one member of the cluster, which consists of an agent and its PostgreSQL instance.
@NullMarked
package io.tamada.core.member;

import org.jspecify.annotations.NullMarked;
