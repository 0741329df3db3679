/// Generates HAProxy's configuration, synchronizes an external HAProxy with the cluster's members,
/// and finds members that a proxy does not check.
@NullMarked
package io.tamada.cli.haproxy;

import org.jspecify.annotations.NullMarked;
