package io.tamada.postgres.config;

import io.tamada.core.postgres.ClientAdmission;

/// What the server's configuration file says of its synchronous replication.
///
/// @param standbyNames the value of `synchronous_standby_names`.
record SynchronousFile(String standbyNames, ClientAdmission admission) {}
