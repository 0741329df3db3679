/// This package derives the URLs and variables of an application from the state of the cluster.
@NullMarked
package io.tamada.features.databases.connection;

import org.jspecify.annotations.NullMarked;
