/// Tests of nodes with managed etcd in containers, driven by Testcontainers. They check how nodes
/// discover each other, join, leave and move while a client writes. They run only with
/// `-Dtamada.containers=true` and need an image named `tamada`.
///
/// Classes marked [Shipped] run with `./tamada test --shipped` instead. They test a new user's
/// first steps with previously built packages. `./tamada test --shipped CLASS` runs one of them.
/// Together they may take 20 minutes on two cores.
@NullMarked
package io.tamada.chaos.containers;

import org.jspecify.annotations.NullMarked;
