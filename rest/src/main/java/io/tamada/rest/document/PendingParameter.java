package io.tamada.rest.document;

import io.tamada.core.member.PendingRestart;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// A changed PostgreSQL parameter that takes effect only after a restart.
public record PendingParameter(String oldValue, String newValue) {

    /// Returns the changes by parameter name, or null if none is known.
    static @Nullable Map<String, PendingParameter> of(PendingRestart restart) {
        Map<String, PendingParameter> changes = new LinkedHashMap<>();
        restart.changes()
                .forEach((name, change) ->
                        changes.put(
                                name, new PendingParameter(change.oldValue(), change.newValue())));
        return Fields.unlessEmpty(changes);
    }
}
