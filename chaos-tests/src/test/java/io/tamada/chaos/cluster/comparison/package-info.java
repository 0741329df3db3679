/// Sends the same requests and commands to a Patroni cluster and a Tamada cluster, and compares the
/// responses. Every difference must be listed with its reason. An unlisted difference fails the
/// test, and so does a listed one that no longer occurs.
@NullMarked
package io.tamada.chaos.cluster.comparison;

import org.jspecify.annotations.NullMarked;
