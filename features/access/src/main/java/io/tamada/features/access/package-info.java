/// This package gives operators their own tokens and roles, and keeps the audit log.
@NullMarked
package io.tamada.features.access;

import org.jspecify.annotations.NullMarked;
