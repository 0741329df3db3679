/// What happens to the cluster as a whole: found by comparing it with what was last told, kept in
/// etcd, and sent to webhooks. Nothing is decided by it.
@NullMarked
package io.tamada.features.observability.events;

import org.jspecify.annotations.NullMarked;
