/// The cluster as its members describe it over REST, for what only looks on: the demo, and the
/// command that configures HAProxy.
@NullMarked
package io.tamada.cli.cluster;

import org.jspecify.annotations.NullMarked;
