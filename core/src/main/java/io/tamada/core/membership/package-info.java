/// The rules for the membership of a managed etcd cluster: which nodes are discovered, which are
/// voting members, and which have left.
///
/// A seed list can lead to the discovery of a node, but it is never sufficient on its own to remove
/// one.
@NullMarked
package io.tamada.core.membership;

import org.jspecify.annotations.NullMarked;
