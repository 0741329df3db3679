package io.tamada.features.api;

import io.tamada.postgres.copy.CloneRepository;

/// A [Feature] that can create a standby without copying the data of another member.
public interface CloneRepositorySource {

    /// The agent calls the result on the threads of a clone, never on that of the HA loop.
    CloneRepository cloneRepository();
}
