/// The gRPC client for etcd. It has one plain channel per endpoint, sets a deadline on every call,
/// and uses one endpoint until that endpoint fails. It uses jetcd's generated messages but not
/// jetcd's client (see docs/internals/adr/0003).
@NullMarked
package io.tamada.dcs.grpc;

import org.jspecify.annotations.NullMarked;
