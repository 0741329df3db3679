/// The commands that produce reports to share: an archive for a bug report and a failover report.
@NullMarked
package io.tamada.features.observability.report;

import org.jspecify.annotations.NullMarked;
