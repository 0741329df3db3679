package io.tamada.cli.unmanage;

import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/// The contents that a file is to have.
///
/// @param text null if the file is not to exist.
/// @param mode the permissions, in octal.
/// @param ofRoot whether root writes the file, and not the owner of the data.
record FileChange(String path, @Nullable String text, String mode, boolean ofRoot) {

    static final String PUBLIC = "644";
    static final String OF_GROUP = "640";
    static final String PRIVATE = "600";

    static FileChange ofOwner(Path file, String text, String mode) {
        return new FileChange(file.toString(), text, mode, false);
    }

    static FileChange removal(Path file) {
        return new FileChange(file.toString(), null, PRIVATE, false);
    }

    /// @param name is relative to the directory of the administrator's units.
    static FileChange unitFile(String name, String text, String mode) {
        return new FileChange("/etc/systemd/system/" + name, text, mode, true);
    }

    /// Omits the text, which can contain a key or a password.
    @Override
    public String toString() {
        return path;
    }
}
