@NullMarked
package io.tamada.cli.demo;

import org.jspecify.annotations.NullMarked;
