/// The commands that run a node with managed etcd, and that administer it inside its container.
@NullMarked
package io.tamada.cli.node;

import org.jspecify.annotations.NullMarked;
