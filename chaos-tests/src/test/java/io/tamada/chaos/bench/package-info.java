/// Benchmarks that compare the speed and memory use of a real cluster with Patroni's on the same
/// machine. They are not tests: the results depend on the machine and never fail the build.
@NullMarked
package io.tamada.chaos.bench;

import org.jspecify.annotations.NullMarked;
