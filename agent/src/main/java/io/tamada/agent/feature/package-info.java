/// This package runs the features inside the agent, and isolates the HA loop, the REST API and the
/// other features from a feature that throws or hangs.
@NullMarked
package io.tamada.agent.feature;

import org.jspecify.annotations.NullMarked;
