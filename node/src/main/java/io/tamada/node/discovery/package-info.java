/// Discovers the nodes of an application through HTTP location APIs, DNS and a fixed list. Each
/// result reflects a single source, and no result is authoritative.
@NullMarked
package io.tamada.node.discovery;

import org.jspecify.annotations.NullMarked;
