package io.tamada.features.databases.catalog;

import io.tamada.dcs.secret.SecretStoreException;
import io.tamada.features.api.FeatureContext;
import io.tamada.features.api.SecretStores;
import org.jspecify.annotations.Nullable;

/// The part of the [SecretStore] that holds the keys of the passwords.
public interface KeyVault {

    @Nullable String get(String name) throws SecretStoreException;

    void put(String name, String value) throws SecretStoreException;

    /// See [SecretStore#export].
    @Nullable String export(String name) throws SecretStoreException;

    /// See [SecretStore#readExported].
    @Nullable String readExported(String name, String exported) throws SecretStoreException;

    /// Opens the secret store for each call, because a cluster may have none until it needs one.
    static KeyVault ofAgent(FeatureContext context) {
        return new KeyVault() {
            @Override
            public @Nullable String get(String name) throws SecretStoreException {
                return SecretStores.ofAgent(context).get(name);
            }

            @Override
            public void put(String name, String value) throws SecretStoreException {
                SecretStores.ofAgent(context).put(name, value);
            }

            @Override
            public @Nullable String export(String name) throws SecretStoreException {
                return SecretStores.ofAgent(context).export(name);
            }

            @Override
            public @Nullable String readExported(String name, String exported)
                    throws SecretStoreException {
                return SecretStores.ofAgent(context).readExported(name, exported);
            }
        };
    }
}
