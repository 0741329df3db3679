/// Generates the configuration of an HAProxy in front of a cluster, and applies membership changes
/// to a running HAProxy.
///
/// `HaproxyConfig` renders the file. `ProxyPlan` computes the changes that a running proxy needs,
/// and `HaproxyRuntime` applies them through the runtime socket. Reloads are avoided where
/// possible, because the old worker that a reload leaves behind no longer runs health checks
/// (HAProxy issues 1874 and 3330).
@NullMarked
package io.tamada.haproxy;

import org.jspecify.annotations.NullMarked;
