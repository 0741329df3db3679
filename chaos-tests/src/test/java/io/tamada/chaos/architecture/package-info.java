/// Tests of the dependencies between the modules, the libraries that each module may use, and the
/// names that the manual mentions.
@NullMarked
package io.tamada.chaos.architecture;

import org.jspecify.annotations.NullMarked;
