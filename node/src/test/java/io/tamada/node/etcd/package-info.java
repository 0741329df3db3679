@NullMarked
package io.tamada.node.etcd;

import org.jspecify.annotations.NullMarked;
