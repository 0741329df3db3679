package io.tamada.postgres.config;

import io.tamada.platform.files.DurableFiles;
import io.tamada.postgres.settings.InstanceSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Manages `postgresql.base.conf`, the original configuration that the generated `postgresql.conf`
/// includes. A generated file is never taken for the original, because it would include itself.
final class BaseConfiguration {

    private static final Logger LOG = LoggerFactory.getLogger(BaseConfiguration.class);

    private static final String MAIN = "postgresql.conf";
    private static final String BASE = ConfigurationFiles.BASE;

    /// The include line that both Tamada and Patroni write.
    private static final Pattern INCLUDES_BASE =
            Pattern.compile(
                    "(?im)^[ \\t]*include[ \\t]*=?[ \\t]*'(\\./)?postgresql\\.base\\.conf'");

    private final InstanceSettings settings;

    BaseConfiguration(InstanceSettings settings) {
        this.settings = settings;
    }

    static boolean isGenerated(Path file) throws IOException {
        String text = DurableFiles.readOrNull(file);
        return text != null
                && (text.startsWith(ConfigurationFiles.HEADER)
                        || INCLUDES_BASE.matcher(text).find());
    }

    private Path file() {
        return settings.configFiles().resolve(BASE);
    }

    private Path savedCopy() {
        return settings.stateDirectory().resolve(BASE + ".saved");
    }

    private boolean isUsable() throws IOException {
        String text = DurableFiles.readOrNull(file());
        return text != null && !INCLUDES_BASE.matcher(text).find();
    }

    /// The file whose content the next start will have as its base; null for an empty one.
    @Nullable Path source() throws IOException {
        if (isUsable()) {
            return file();
        }
        Path main = settings.configFiles().resolve(MAIN);
        Path found = Files.exists(main) ? main : settings.dataDirectory().resolve(MAIN);
        if (!Files.exists(found)) {
            return null;
        }
        if (!isGenerated(found)) {
            return found;
        }
        return Files.exists(savedCopy()) ? savedCopy() : null;
    }

    /// Describes the loss of a file that the generated configuration includes; null if there is
    /// none.
    @Nullable String whyLost() throws IOException {
        String main = DurableFiles.readOrNull(settings.configFiles().resolve(MAIN));
        if (main == null || !INCLUDES_BASE.matcher(main).find() || isUsable()) {
            return null;
        }
        return "%s %s. Restore the file, or run tamada config reload to replace it with %s"
                .formatted(
                        file(),
                        Files.exists(file()) ? "includes itself" : "is missing",
                        Files.exists(savedCopy()) ? "the copy in " + savedCopy() : "an empty file");
    }

    /// Makes sure that the file exists, and saves a copy of it outside the data directory.
    void provide() throws IOException {
        Path source = source();
        if (!file().equals(source)) {
            boolean isLost = whyLost() != null;
            if (source == null) {
                DurableFiles.replace(file(), "");
            } else if (source.equals(settings.configFiles().resolve(MAIN))) {
                Files.move(source, file(), StandardCopyOption.REPLACE_EXISTING);
            } else {
                Files.copy(source, file(), StandardCopyOption.REPLACE_EXISTING);
            }
            if (isLost) {
                LOG.warn(
                        "{} was missing or included itself, and has been replaced with {}. Check its settings",
                        file(),
                        source == null ? "an empty file" : source);
            }
        }
        save();
    }

    /// A copy that cannot be saved, for example on a full disk, must not prevent a start.
    private void save() {
        try {
            if (Files.notExists(savedCopy()) || Files.mismatch(file(), savedCopy()) >= 0) {
                Path draft = savedCopy().resolveSibling(BASE + ".new");
                Files.copy(file(), draft, StandardCopyOption.REPLACE_EXISTING);
                Files.move(draft, savedCopy(), StandardCopyOption.ATOMIC_MOVE);
            }
        } catch (IOException failure) {
            LOG.debug("{} could not be saved: {}", savedCopy(), failure.toString());
        }
    }
}
