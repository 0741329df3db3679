package io.tamada.features.backup.report;

import org.jspecify.annotations.Nullable;

/// Describes whether a member can archive WAL and take backups.
///
/// @param problem why the member cannot use pgBackRest, or cannot query its server.
/// @param archiveMode the value of `archive_mode` in the running server.
/// @param archiveCommand `none`, `tamada`, or `custom` for a command of the user. The command
///     itself is not shown, because it may contain a password.
/// @param override the setting on this member that overrides the archive settings of the dynamic
///     configuration.
/// @param pgbackrestMinor the second number of the version of pgBackRest, such as 55 for 2.55.
public record MemberReadiness(
        String member,
        @Nullable String problem,
        String archiveMode,
        String archiveCommand,
        @Nullable String override,
        @Nullable Integer pgbackrestMinor) {

    public static final String PATH = "/v1/backups/member";

    public static final String NO_COMMAND = "none";
    public static final String MANAGED_COMMAND = "tamada";
    public static final String CUSTOM_COMMAND = "custom";
}
