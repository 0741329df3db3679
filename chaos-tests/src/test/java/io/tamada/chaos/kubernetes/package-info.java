/// This package tests the Helm chart, by rendering it and on a real Kubernetes cluster.
@NullMarked
package io.tamada.chaos.kubernetes;

import org.jspecify.annotations.NullMarked;
