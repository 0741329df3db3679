package io.tamada.config;

import io.tamada.postgres.hooks.Scripts.CustomBootstrap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The section `bootstrap`, which specifies how the first member initializes a new cluster.
///
/// @param isThere whether the file has this section. As in Patroni, a member without it does not
///     bootstrap a cluster.
/// @param dynamic `bootstrap.dcs`, the initial content of the `config` key. It contains maps,
///     lists, strings, booleans, longs and doubles, in the order of the file.
/// @param initdbOptions options in command-line form, such as `--data-checksums`.
/// @param hba the lines for `pg_hba.conf` if `postgresql.pg_hba` is not set.
/// @param postBootstrap a command to run once on the new cluster.
/// @param custom the method that creates the data directory; null for initdb.
/// @param unsupported the settings anywhere in the file with which no cluster may be created.
public record BootstrapSettings(
        boolean isThere,
        Map<String, Object> dynamic,
        List<String> initdbOptions,
        List<String> hba,
        List<User> users,
        @Nullable String postBootstrap,
        @Nullable CustomBootstrap custom,
        List<UnsupportedSetting> unsupported) {

    /// A database role to create.
    ///
    /// @param options the options of `CREATE ROLE`, such as `createdb`.
    public record User(String name, @Nullable Secret password, List<String> options) {
        public User {
            options = List.copyOf(options);
        }
    }

    public BootstrapSettings {
        initdbOptions = List.copyOf(initdbOptions);
        hba = List.copyOf(hba);
        users = List.copyOf(users);
        unsupported = List.copyOf(unsupported);
    }
}
