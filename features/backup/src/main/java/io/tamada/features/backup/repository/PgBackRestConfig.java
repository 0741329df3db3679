package io.tamada.features.backup.repository;

import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;

/// The contents of a configuration file of pgBackRest.
///
/// @param cluster the name of the cluster whose backups are used.
/// @param dataDirectory the directory that is backed up, or that a restore writes to.
public record PgBackRestConfig(
        Repository repository, RepositorySecrets secrets, String cluster, Path dataDirectory) {

    /// Returns pgBackRest's name for the cluster. The name `global` is reserved in its file.
    public String stanza() {
        String name = cluster.replaceAll("[^A-Za-z0-9_-]", "_");
        return name.equals("global") ? "global_" : name;
    }

    public PgBackRestConfig withDataDirectory(Path other) {
        return new PgBackRestConfig(repository, secrets, cluster, other);
    }

    /// @param workDirectory holds the locks, which members on one machine must not share.
    /// @param minor the release of pgBackRest, which warns about options that it does not know.
    String text(Path workDirectory, int minor) {
        Map<String, String> options = new TreeMap<>(repository.options());
        options.putAll(secrets.options());
        options.put("compress-type", "zst");
        options.put("repo1-bundle", "y");
        options.put("start-fast", "y");
        // Retention decides what expires.
        options.put("expire-auto", "n");
        options.put("repo1-retention-full", "9999999");
        if (minor >= PgBackRestProgram.PAGE_ERRORS_MINOR) {
            // A backup warns about such a page. The other tables must still be restorable.
            options.put("checksum-page-error", "n");
        }
        options.put("log-level-file", "off");
        options.put("log-timestamp", "n");
        options.put("lock-path", workDirectory.resolve("lock").toString());
        options.put("spool-path", workDirectory.resolve("spool").toString());
        StringBuilder text =
                new StringBuilder("# Tamada writes this file. Changes are lost.\n[global]\n");
        options.forEach((name, value) -> text.append(name).append('=').append(value).append('\n'));
        return text + "\n[%s]\npg1-path=%s\n".formatted(stanza(), dataDirectory);
    }
}
