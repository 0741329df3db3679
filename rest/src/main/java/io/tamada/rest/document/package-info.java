/// The response documents of the REST API. Their fields match what Patroni's tools and common
/// monitoring checks read. Tamada's additions are grouped under the key `tamada`.
@NullMarked
package io.tamada.rest.document;

import org.jspecify.annotations.NullMarked;
