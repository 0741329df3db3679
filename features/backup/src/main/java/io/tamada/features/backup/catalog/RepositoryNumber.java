package io.tamada.features.backup.catalog;

import java.nio.file.Path;

/// One of the two repositories of a cluster, and the names that go with it. The second repository
/// has its own settings, files, records, lock and operations, so neither waits for the other.
public enum RepositoryNumber {
    FIRST,
    SECOND;

    private static final String SECTION = "tamada.backup.";
    public static final String SECOND_SECTION = SECTION + "second";

    public RepositoryNumber other() {
        return this == FIRST ? SECOND : FIRST;
    }

    /// Returns the name that an operation, a lock, a record or a secret has for this repository.
    public String named(String name) {
        return this == FIRST ? name : "second-" + name;
    }

    /// Returns the key that a setting of the first repository has for this one.
    public String key(String key) {
        return this == FIRST ? key : SECOND_SECTION + "." + key.substring(SECTION.length());
    }

    /// Returns the path that an endpoint of the first repository has for this one.
    public String path(String path) {
        return this == FIRST ? path : path.replaceFirst("^/v1/backups", "$0/second");
    }

    /// Returns the directory of a member's files for this repository.
    public Path directory(Path stateDirectory) {
        return stateDirectory.resolve(this == FIRST ? "backup" : "backup/second");
    }

    /// Returns the command line that acts on this repository, for a message.
    ///
    /// @param subcommand such as `backup create`.
    public String command(String subcommand) {
        return "tamada " + subcommand + (this == FIRST ? "" : " --second");
    }

    /// Returns the term for this repository in a message.
    public String noun() {
        return this == FIRST ? "backup repository" : "second backup repository";
    }

    /// Returns the subject of a finding of `tamada doctor` about this repository.
    public String subject(String subject) {
        return this == FIRST ? subject : subject + " (second)";
    }

    /// Begins a message about the second repository with its name.
    public String labeled(String message) {
        return this == FIRST ? message : "Second repository: " + message;
    }

    /// Returns the message for a cluster that does not have this repository.
    public String notConfigured() {
        return "The cluster has no %s. Run %s.".formatted(noun(), command("backup setup"));
    }
}
