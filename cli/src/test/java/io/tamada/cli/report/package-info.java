@NullMarked
package io.tamada.cli.report;

import org.jspecify.annotations.NullMarked;
