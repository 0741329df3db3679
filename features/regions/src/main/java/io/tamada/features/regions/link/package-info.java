/// The state of the link, its rules, and the requests between the regions.
@NullMarked
package io.tamada.features.regions.link;

import org.jspecify.annotations.NullMarked;
