package io.tamada.features.rotation;

import io.tamada.dcs.secret.SecretStoreException;
import io.tamada.features.api.FeatureContext;
import io.tamada.features.api.SecretStores;
import java.nio.file.Files;
import java.time.Duration;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Keeps an agent's copy of the data key current, and rewraps the secret store after a change of
/// the cluster secret. Otherwise this would happen only when a secret is next read, and until then
/// the old cluster secret would open the store and the new one would not.
public final class SecretStoreKeeper {

    private static final Logger LOG = LoggerFactory.getLogger(SecretStoreKeeper.class);
    private static final Duration INTERVAL = Duration.ofSeconds(10);

    /// Trying a wrong secret takes seconds of processor time, so it is not repeated as often.
    private static final Duration FAILURE_DELAY = Duration.ofSeconds(50);

    private final FeatureContext context;
    private final BooleanSupplier isLeader;
    private boolean isStarted;
    private @Nullable String loggedProblem;

    public SecretStoreKeeper(FeatureContext context, BooleanSupplier isLeader) {
        this.context = context;
        this.isLeader = isLeader;
    }

    /// Starts the background work, once, if this agent has ever read a secret. An agent of a
    /// cluster without secrets therefore needs no thread.
    public void startIfUsed() {
        if (hasKey()) {
            start();
        }
    }

    /// Starts the background work, once, because this agent is about to read a secret.
    public synchronized void start() {
        if (!isStarted) {
            isStarted = true;
            context.threads().repeat("secret-store", INTERVAL, this::refresh);
        }
    }

    private boolean hasKey() {
        return SecretStores.isConfigured(context.settings())
                && Files.exists(SecretStores.keyFile(context));
    }

    private void refresh() throws InterruptedException {
        if (!hasKey()) {
            return;
        }
        try {
            SecretStores.ofAgent(context).refresh(isLeader.getAsBoolean());
            loggedProblem = null;
        } catch (SecretStoreException failure) {
            if (!Objects.equals(failure.getMessage(), loggedProblem)) {
                loggedProblem = failure.getMessage();
                LOG.warn("The secret store cannot be checked. {}", loggedProblem);
            } else {
                Thread.sleep(FAILURE_DELAY);
            }
        }
    }
}
