/// What is handed to others: an archive for a bug report, and the story of a failover.
@NullMarked
package io.tamada.cli.report;

import org.jspecify.annotations.NullMarked;
