package io.tamada.rest.api;

import io.tamada.platform.audit.AuditEntry;

/// Verifies tokens and keeps the audit log for the REST API. The feature `access` implements it.
public interface AccessAuthority {

    /// Every token begins with this text.
    String TOKEN_PREFIX = "tmd_";

    /// The file below the state directory that exists while reads require a login. It keeps the
    /// requirement in effect after a restart, until the agent has read the configuration.
    String LOGIN_MARKER = "access/login-for-reads";

    /// Returns the account of a token. This may wait for etcd.
    ///
    /// @throws ProblemException if the token is not valid, or cannot be verified at the moment.
    Account verify(String token);

    boolean requiresLoginForReads();

    /// Returns the JSON of a configuration in the form that a role below admin may read.
    String withoutSecrets(String config);

    /// Queues an entry, and returns at once. An entry whose result is `started` is stored only if
    /// no entry with its ID follows soon.
    void record(AuditEntry entry);

    /// Withdraws an entry whose result is `started`. If that entry has been queued for etcd, it
    /// gets the result `ended` instead.
    void withdraw(AuditEntry entry);
}
