/// The soak test: a generated operator works on packaged nodes while their machines fail.
@NullMarked
package io.tamada.chaos.containers.soak;

import org.jspecify.annotations.NullMarked;
