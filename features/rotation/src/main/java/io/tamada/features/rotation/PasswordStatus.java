package io.tamada.features.rotation;

import io.tamada.config.RotatedAccount;
import java.time.Instant;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The rotated passwords that one member uses. It contains no password.
///
/// @param passwords by account: `replication`, `superuser` or `api`. An account is absent if the
///     member uses the password in its configuration file.
/// @param problem why the member could not take over the cluster's passwords.
public record PasswordStatus(Map<String, AccountStatus> passwords, @Nullable String problem) {

    static final String PATH = "/v1/passwords";

    /// @param generation increases with every step of a rotation, and is the same on all members
    ///     that are up to date.
    /// @param changedAt when the password was last changed, if the member has read that from etcd.
    public record AccountStatus(long generation, @Nullable Instant changedAt) {}

    long generation(RotatedAccount account) {
        AccountStatus status = passwords.get(account.label());
        return status == null ? 0 : status.generation();
    }
}
