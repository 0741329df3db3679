/// The REST API of an agent, with Patroni's paths and documents.
///
/// `health` evaluates health checks, `document` defines the responses, `http` serves them, and
/// `peer` queries other members. Health checks and status requests are answered from the state that
/// the HA loop and the status probe have published, without SQL, etcd calls or locks.
@NullMarked
package io.tamada.rest;

import org.jspecify.annotations.NullMarked;
