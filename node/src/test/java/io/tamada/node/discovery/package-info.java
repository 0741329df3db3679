@NullMarked
package io.tamada.node.discovery;

import org.jspecify.annotations.NullMarked;
