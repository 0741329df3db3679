package io.tamada.features.backup.shared;

import io.tamada.features.api.InstalledFeatures;
import org.jspecify.annotations.Nullable;

/// Reads the targets of a restore for another feature, in an agent or in a command.
public interface RestoreTargetSyntax {

    static RestoreTargetSyntax installed() {
        return InstalledFeatures.providers().stream()
                .filter(RestoreTargetSyntax.class::isInstance)
                .map(RestoreTargetSyntax.class::cast)
                .findFirst()
                .orElseThrow();
    }

    /// Returns a target in a form that depends neither on the present time nor on a time zone, or
    /// null if the text is not a target.
    @Nullable String resolveTarget(String text);

    /// Whether the text is a target that means the same at any time and on any machine.
    boolean isAbsoluteTarget(String text);

    /// Describes the valid targets for an error message.
    String expectedTarget();
}
