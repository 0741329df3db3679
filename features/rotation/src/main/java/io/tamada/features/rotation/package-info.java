/// This package changes the passwords of the superuser, the replication role and the REST API on
/// all members.
///
/// The secret store holds the cluster's passwords, and only the leader changes them there. Every
/// agent copies them to its state directory and reloads its settings. The primary sets the
/// passwords of its roles whenever they change and whenever it begins a term, so a failover or a
/// restore that has lost such a change is repaired.
@NullMarked
package io.tamada.features.rotation;

import org.jspecify.annotations.NullMarked;
