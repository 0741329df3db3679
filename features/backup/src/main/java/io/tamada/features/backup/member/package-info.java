/// This package gives the parts of the backup feature access to the repository, the local server
/// and the cluster from within an agent.
@NullMarked
package io.tamada.features.backup.member;

import org.jspecify.annotations.NullMarked;
