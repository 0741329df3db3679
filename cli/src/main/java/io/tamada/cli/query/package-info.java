/// The commands that print a client's connection string and run queries on the servers.
@NullMarked
package io.tamada.cli.query;

import org.jspecify.annotations.NullMarked;
