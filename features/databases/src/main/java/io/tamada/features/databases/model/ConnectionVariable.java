package io.tamada.features.databases.model;

import java.util.List;
import java.util.stream.Stream;

/// The variables of one attachment.
public enum ConnectionVariable {
    URL,
    READ_ONLY_URL,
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
        boolean isShort =
                prefix.equals(Credential.DEFAULT_PREFIX) && this != URL && this != READ_ONLY_URL;
        return (isShort ? "DB" : prefix) + "_" + name();
    }

    static List<String> names(String prefix) {
        return Stream.of(values()).map(variable -> variable.nameWith(prefix)).toList();
    }
}
