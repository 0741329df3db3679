@NullMarked
package io.tamada.features.observability.http;

import org.jspecify.annotations.NullMarked;
