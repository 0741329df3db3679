/// Assembles the agent from its components. [Wiring] defines the order in which they start and
/// stop. Each component that needs more than simple construction has its own class in this package.
@NullMarked
package io.tamada.agent;

import org.jspecify.annotations.NullMarked;
