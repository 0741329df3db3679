/// The controllers that report the state of the member and the cluster, and serve the dashboard's
/// files. They respond from memory and need no credentials.
@NullMarked
package io.tamada.rest.status;

import org.jspecify.annotations.NullMarked;
