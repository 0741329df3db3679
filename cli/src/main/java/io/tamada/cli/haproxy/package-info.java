/// Generates HAProxy's configuration, keeps an external HAProxy in line with the cluster's members,
/// and finds members that a proxy does not check.
@NullMarked
package io.tamada.cli.haproxy;

import org.jspecify.annotations.NullMarked;
