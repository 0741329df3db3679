/// The OpenAPI document of the REST API. The compiler describes the controllers of each module, and
/// this package joins those descriptions when a client requests the document.
@NullMarked
package io.tamada.rest.openapi;

import org.jspecify.annotations.NullMarked;
