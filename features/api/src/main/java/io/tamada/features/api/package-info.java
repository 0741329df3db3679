/// This package defines what a feature is, and what the agent provides to a feature.
@NullMarked
package io.tamada.features.api;

import org.jspecify.annotations.NullMarked;
