package io.tamada.features.backup.member;

import io.tamada.features.backup.catalog.RepositoryNumber;
import io.tamada.features.backup.owner.OwnerTokens;
import io.tamada.features.backup.repository.BackupException;
import io.tamada.platform.files.DurableFiles;
import io.tamada.rest.api.ApiJson;
import io.tamada.rest.api.UnavailableException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;

/// Keeps the cluster's [OwnerTokens] in etcd and in the state directory of every member. Each
/// place restores the other, and neither is part of a backup or of a copy of the data directory.
public final class TokenStore {

    /// The file in the directory of the backup feature. The archive script reads it too.
    static final String FILE = "owner-tokens.json";

    private static final String RECORD = "owner-tokens";

    private final BackupRecords records;
    private final Path directory;

    public TokenStore(BackupRecords records, Path directory) {
        this.records = records;
        this.directory = directory;
    }

    /// Brings etcd and this member up to date with each other, and returns the result.
    public synchronized OwnerTokens synchronize() throws BackupException {
        OwnerTokens shared = sharedFor(records.number());
        OwnerTokens local = local();
        OwnerTokens merged = shared.merge(local);
        if (!merged.equals(local)) {
            writeLocal(merged);
        }
        if (!merged.equals(shared)) {
            share(merged);
        }
        return merged;
    }

    /// Issues a token, which may be written to the repository once this method has returned.
    ///
    /// @param acquires whether the cluster was not the owner of this repository before.
    public synchronized String issue(String location, boolean acquires) throws BackupException {
        OwnerTokens next = synchronize().issue(location, UUID.randomUUID().toString(), acquires);
        share(next);
        writeLocal(next);
        return next.at(location).getLast();
    }

    /// Returns the tokens that etcd has for either repository.
    OwnerTokens sharedFor(RepositoryNumber number) throws BackupException {
        try {
            return Objects.requireNonNullElse(
                    records.forRepository(number).of(RECORD, OwnerTokens.class).find(),
                    OwnerTokens.NONE);
        } catch (UnavailableException failure) {
            throw new BackupException(failure.getMessage());
        }
    }

    <T> @Nullable T find(String record, Class<T> type) throws BackupException {
        try {
            return records.of(record, type).find();
        } catch (UnavailableException failure) {
            throw new BackupException(failure.getMessage());
        }
    }

    private void share(OwnerTokens tokens) throws BackupException {
        try {
            records.of(RECORD, OwnerTokens.class).write(tokens);
        } catch (UnavailableException failure) {
            throw new BackupException(failure.getMessage());
        }
    }

    /// Returns the tokens that this member knows without etcd.
    OwnerTokens local() throws BackupException {
        try {
            String json = DurableFiles.readOrNull(file());
            return json == null
                    ? OwnerTokens.NONE
                    : ApiJson.MAPPER.readValue(json, OwnerTokens.class);
        } catch (JacksonException _) {
            return OwnerTokens.NONE;
        } catch (IOException failure) {
            throw new BackupException("%s cannot be read: %s".formatted(file(), failure));
        }
    }

    private void writeLocal(OwnerTokens tokens) throws BackupException {
        try {
            Files.createDirectories(directory, DurableFiles.PRIVATE_DIRECTORY);
            var _ = DurableFiles.replace(file(), ApiJson.text(tokens) + "\n");
        } catch (IOException failure) {
            throw new BackupException("%s cannot be written: %s".formatted(file(), failure));
        }
    }

    private Path file() {
        return directory.resolve(FILE);
    }
}
