package io.tamada.config;

/// A setting of Patroni that Tamada does not implement, and that is unsafe to ignore. It prevents
/// the creation of a cluster, but never stops a member of an existing one.
///
/// @param place the file and the line.
/// @param message begins with the key, and says what to do.
public record UnsupportedSetting(String place, String key, String message) {

    /// Whether the setting is only in the initial configuration of a new cluster.
    public boolean isInitial() {
        return key.startsWith("bootstrap.");
    }

    @Override
    public String toString() {
        return place + ": " + message;
    }
}
