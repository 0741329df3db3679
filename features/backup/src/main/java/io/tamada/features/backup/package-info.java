/// This package connects backups and point-in-time recovery to the agent and to its REST API.
@NullMarked
package io.tamada.features.backup;

import org.jspecify.annotations.NullMarked;
