package io.tamada.features.backup.proof;

import io.tamada.config.AgentSettings;
import io.tamada.features.backup.catalog.RepositoryNumber;
import io.tamada.features.backup.member.LocalRepository;
import io.tamada.features.backup.repository.BackupException;
import io.tamada.features.backup.scratch.ScratchDirectory;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Locates and removes the scratch directory of this member's test restores from one repository.
public record ProofDirectory(
        RepositoryNumber number,
        Supplier<AgentSettings> agentSettings,
        LocalRepository localRepository) {

    private static final Logger LOG = LoggerFactory.getLogger(ProofDirectory.class);

    /// Each repository has one scratch directory, which its scheduler must not remove during a
    /// proof.
    private static final Map<RepositoryNumber, ReentrantLock> DIRECTORY_LOCKS =
            Map.of(
                    RepositoryNumber.FIRST,
                    new ReentrantLock(),
                    RepositoryNumber.SECOND,
                    new ReentrantLock());

    String member() {
        return agentSettings.get().name().value();
    }

    ReentrantLock lock() {
        return Objects.requireNonNull(DIRECTORY_LOCKS.get(number));
    }

    /// Members on one machine may share the configured directory.
    ScratchDirectory current() {
        AgentSettings settings = agentSettings.get();
        String configured = settings.values().find(ProofSettings.DIRECTORY);
        String member = (settings.scope() + "-" + member()).replaceAll("[^\\w.-]", "_");
        return new ScratchDirectory(
                configured == null
                        ? localRepository.directory().resolve("proof")
                        : Path.of(configured, number.named("proof-") + member));
    }

    /// Returns false if a proof is running, or if the files could not be removed.
    boolean removeLeftovers() {
        if (!lock().tryLock()) {
            return false;
        }
        try {
            return remove(current());
        } finally {
            lock().unlock();
        }
    }

    static boolean remove(ScratchDirectory directory) {
        try {
            directory.remove();
            return true;
        } catch (BackupException failure) {
            LOG.warn("The files of a test restore remain. {}", failure.reason());
            return false;
        }
    }
}
