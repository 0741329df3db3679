/// Tests of the response documents of the REST API.
@NullMarked
package io.tamada.rest.document;

import org.jspecify.annotations.NullMarked;
