/// This package keeps durable operations, their locks and their runners in etcd.
@NullMarked
package io.tamada.features.operations.store;

import org.jspecify.annotations.NullMarked;
