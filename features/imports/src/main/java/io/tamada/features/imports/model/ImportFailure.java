package io.tamada.features.imports.model;

import io.tamada.features.logical.CopyDifference;
import java.io.IOException;
import java.util.List;

/// A failure of an import that another attempt would only repeat.
public final class ImportFailure extends IOException {

    private static final long serialVersionUID = 1;

    public ImportFailure(String message) {
        super(message);
    }

    /// @param cause sentences that precede the differences in the message.
    public static void requireNone(String cause, List<CopyDifference> differences)
            throws ImportFailure {
        try {
            CopyDifference.requireNone(cause, differences);
        } catch (IOException failure) {
            throw new ImportFailure(String.valueOf(failure.getMessage()));
        }
    }
}
