package io.tamada.features.backup.setup;

import io.tamada.dcs.secret.SecretStore;
import io.tamada.dcs.secret.SecretStoreException;
import io.tamada.features.backup.catalog.RepositoryNumber;
import io.tamada.features.backup.repository.Repository;
import io.tamada.features.backup.repository.RepositorySecrets;
import org.jspecify.annotations.Nullable;

/// Puts the secrets of a repository into the secret store.
public final class RepositoryCredentials {

    private RepositoryCredentials() {}

    /// Returns the name of the new entry, and removes the entries of earlier setups.
    ///
    /// @param inUse the repository whose entry must stay; null if the cluster has none.
    public static String store(
            SecretStore store, RepositorySecrets secrets, @Nullable Repository inUse)
            throws SecretStoreException {
        return store(store, RepositoryNumber.FIRST, secrets, inUse);
    }

    /// Leaves the entries of the other repository alone.
    public static String store(
            SecretStore store,
            RepositoryNumber repositoryNumber,
            RepositorySecrets secrets,
            @Nullable Repository inUse)
            throws SecretStoreException {
        String name = repositoryNumber.named(RepositorySecrets.newName());
        store.removeIf(other ->
                other.startsWith(repositoryNumber.named(RepositorySecrets.NAME_PREFIX))
                        && (inUse == null || !other.equals(inUse.credentials())));
        store.put(name, secrets.encode());
        return name;
    }
}
