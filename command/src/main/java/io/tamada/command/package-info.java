/// What the commands share: where the cluster is, questions to its members, tables and other ways
/// to write an answer, exit codes.
@NullMarked
package io.tamada.command;

import org.jspecify.annotations.NullMarked;
