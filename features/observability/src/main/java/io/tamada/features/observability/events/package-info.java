/// This package publishes the history of the whole cluster in etcd: the terms of the leaders, the
/// changes of the configuration and the cluster events. It also delivers the events to webhooks. No
/// decision depends on this history.
@NullMarked
package io.tamada.features.observability.events;

import org.jspecify.annotations.NullMarked;
