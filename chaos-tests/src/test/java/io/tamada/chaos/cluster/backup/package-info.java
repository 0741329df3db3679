/// This package tests backups and restores on real clusters.
@NullMarked
package io.tamada.chaos.cluster.backup;

import org.jspecify.annotations.NullMarked;
