/// This package runs a few commands inside the agent, so that their callers need not start Java.
@NullMarked
package io.tamada.cli.socket;

import org.jspecify.annotations.NullMarked;
