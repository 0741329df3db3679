/// This package watches for problems that grow slowly, such as transaction ID wraparound.
@NullMarked
package io.tamada.features.health;

import org.jspecify.annotations.NullMarked;
