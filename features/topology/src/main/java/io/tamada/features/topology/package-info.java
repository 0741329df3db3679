/// This package grows a cluster from one server to high availability, and shrinks it again.
@NullMarked
package io.tamada.features.topology;

import org.jspecify.annotations.NullMarked;
