/// This package contains the HTTP client that agents and commands use.
@NullMarked
package io.tamada.platform.http;

import org.jspecify.annotations.NullMarked;
