/// Where the nodes of an application may be found: HTTP location APIs, DNS, a fixed list. Every
/// answer is one source's word, and none is proof.
@NullMarked
package io.tamada.node.discovery;

import org.jspecify.annotations.NullMarked;
