package io.tamada.dcs.grpc;

/// The outcome of a request, and the endpoint that it came from.
record EndpointOutcome<R>(Endpoint endpoint, CallAttempt<R> attempt) {}
