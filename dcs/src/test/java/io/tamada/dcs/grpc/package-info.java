/// Tests of the gRPC client against real etcd servers.
@NullMarked
package io.tamada.dcs.grpc;

import org.jspecify.annotations.NullMarked;
