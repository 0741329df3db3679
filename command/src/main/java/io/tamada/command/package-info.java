/// The code that all commands share: locating the cluster, requests to its members, tables and
/// other output formats, and exit codes.
@NullMarked
package io.tamada.command;

import org.jspecify.annotations.NullMarked;
