package io.tamada.features.databases.model;

import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/// The variables of one attachment.
public enum ConnectionVariable {
    URL,
    READ_ONLY_URL,
    DIRECT_URL,
    HOST,
    PORT,
    HOSTS,
    NAME,
    USER,
    PASSWORD,
    SSLMODE,
    SSLROOTCERT;

    /// With the default prefix, the names are the customary ones: `DATABASE_URL`, but `DB_HOST`.
    public String nameWith(String prefix) {
        boolean isShort = prefix.equals(Credential.DEFAULT_PREFIX) && !name().endsWith("URL");
        return (isShort ? "DB" : prefix) + "_" + name();
    }

    /// Returns the name of the direct URL that belongs to the main or the read-only URL.
    public static String directUrlOf(String name, Set<String> all) {
        boolean isMain = all.contains(name.replaceFirst("URL$", READ_ONLY_URL.name()));
        return name.replaceFirst((isMain ? URL : READ_ONLY_URL) + "$", DIRECT_URL.name());
    }

    /// Returns whether this is the direct URL of an attachment, and not the main URL of one whose
    /// prefix ends with `_DIRECT`. A direct URL yields to every other variable of its name.
    public static boolean isDirectUrl(String name, Set<String> all) {
        return name.endsWith("_" + DIRECT_URL)
                && !all.contains(name.replaceFirst("URL$", READ_ONLY_URL.name()));
    }

    /// Returns the names that no two attachments of an application can share.
    static List<String> names(String prefix) {
        return Stream.of(values())
                .filter(variable -> variable != DIRECT_URL)
                .map(variable -> variable.nameWith(prefix))
                .toList();
    }
}
