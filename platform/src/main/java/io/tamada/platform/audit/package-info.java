/// This package defines the entries of the audit log, which agents and commands write.
@NullMarked
package io.tamada.platform.audit;

import org.jspecify.annotations.NullMarked;
