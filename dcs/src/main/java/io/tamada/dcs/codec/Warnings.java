package io.tamada.dcs.codec;

/// Receives the problems with values that other processes have written.
public interface Warnings {

    /// Reports a problem.
    ///
    /// @param message a complete description of what was found.
    void warn(String message);

    /// Reports a setting that is not used as it was written.
    ///
    /// @param document the key in etcd.
    /// @param setting its path in the document.
    /// @param found its value, as JSON.
    /// @param expected what it should have been.
    /// @param instead what is used in its place.
    default void wrong(
            String document, String setting, String found, String expected, String instead) {
        warn(
                "in the etcd key '%s': %s is %s, expected %s; %s is used instead"
                        .formatted(document, setting, found, expected, instead));
    }
}
