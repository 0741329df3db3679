/// What the dynamic configuration says about the links with other clusters. Several features read
/// these descriptions, without depending on the features that write them.
@NullMarked
package io.tamada.features.api.link;

import org.jspecify.annotations.NullMarked;
