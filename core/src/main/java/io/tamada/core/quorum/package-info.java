/// Determines which standbys commits wait for, and which members can be elected without losing a
/// commit.
///
/// One invariant holds after every single step: any set of standbys that can acknowledge a commit
/// overlaps every set that can elect a leader.
@NullMarked
package io.tamada.core.quorum;

import org.jspecify.annotations.NullMarked;
