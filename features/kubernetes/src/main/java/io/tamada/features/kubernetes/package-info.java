/// This package adapts a node to a pod of the Helm chart. It never uses the Kubernetes API.
@NullMarked
package io.tamada.features.kubernetes;

import org.jspecify.annotations.NullMarked;
