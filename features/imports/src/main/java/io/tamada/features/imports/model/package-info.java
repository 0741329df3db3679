/// This package has the requests, the plan and the status of an import.
@NullMarked
package io.tamada.features.imports.model;

import org.jspecify.annotations.NullMarked;
