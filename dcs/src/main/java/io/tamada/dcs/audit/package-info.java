/// This package stores the audit log.
@NullMarked
package io.tamada.dcs.audit;

import org.jspecify.annotations.NullMarked;
