/// Restores the data of a new node and sets up its backups, for `tamada setup` and for containers.
@NullMarked
package io.tamada.features.backup.newnode;

import org.jspecify.annotations.NullMarked;
