package io.tamada.features.backup.repository;

import java.util.List;
import java.util.Locale;

/// The kinds of storage that can hold a repository.
public enum StorageType {
    DIRECTORY("directory"),
    S3("S3", "shared", "auto", "web-id", "pod-id"),
    AZURE("Azure", "shared", "sas", "auto");

    private final String title;
    private final String keyTypes;

    StorageType(String title, String... keyTypes) {
        this.title = title;
        this.keyTypes = String.join(" ", keyTypes);
    }

    static StorageType of(String location) {
        for (StorageType type : List.of(S3, AZURE)) {
            String scheme = type.label() + "://";
            if (location.regionMatches(true, 0, scheme, 0, scheme.length())) {
                return type;
            }
        }
        return DIRECTORY;
    }

    /// The scheme of a location, which also begins the names of the options and the settings.
    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }

    /// The name in messages.
    public String title() {
        return title;
    }

    /// The ways to authenticate, under pgBackRest's names.
    public List<String> keyTypes() {
        return List.of(keyTypes.split(" ", -1));
    }
}
