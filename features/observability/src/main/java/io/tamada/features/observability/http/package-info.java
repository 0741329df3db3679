/// This package contains the feature's REST controllers and the event stream.
@NullMarked
package io.tamada.features.observability.http;

import org.jspecify.annotations.NullMarked;
