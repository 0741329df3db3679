/// Provides the few system calls that Java lacks, through the foreign function interface.
@NullMarked
package io.tamada.platform.os;

import org.jspecify.annotations.NullMarked;
