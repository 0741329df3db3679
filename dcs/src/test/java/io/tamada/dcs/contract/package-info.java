/// The contract tests that every cluster store must pass, on both real and simulated etcd.
@NullMarked
package io.tamada.dcs.contract;

import org.jspecify.annotations.NullMarked;
