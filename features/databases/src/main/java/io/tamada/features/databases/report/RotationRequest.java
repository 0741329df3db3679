package io.tamada.features.databases.report;

import org.jspecify.annotations.Nullable;

/// Asks for a rotation of the logins of a database.
///
/// @param application rotates only the logins of this application.
/// @param grace how long the previous logins stay valid, such as `1h`; by default 24 hours.
/// @param force whether to rotate even if the grace period of the last rotation has not ended.
/// @param finish whether to end the grace period instead of rotating.
public record RotationRequest(
        @Nullable String application,
        @Nullable String grace,
        @Nullable Boolean force,
        @Nullable Boolean finish) {}
