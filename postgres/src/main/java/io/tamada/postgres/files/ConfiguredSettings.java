package io.tamada.postgres.files;

import io.tamada.platform.process.CleanEnvironment;
import io.tamada.platform.process.Tool;
import io.tamada.postgres.settings.InstanceSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/// Reads parameters from the configuration files, including `postgresql.auto.conf` and included
/// files, with `postgres -C`. The server does not have to be running.
public final class ConfiguredSettings {

    private static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(30);

    private final InstanceSettings settings;
    private final Path log;

    /// @param log a name that is unique to the caller, because two callers may run concurrently.
    public ConfiguredSettings(InstanceSettings settings, StateDirectory state, String log) {
        this.settings = settings;
        this.log = state.toolLog(log);
    }

    /// The file that the server is, or was, started with. A backup may come without any.
    Path file() {
        Path managed = settings.configFiles().resolve("postgresql.conf");
        Path inData = settings.dataDirectory().resolve("postgresql.conf");
        return Files.exists(managed)
                ? managed
                : Files.exists(inData) ? inData : Path.of("/dev/null");
    }

    /// Returns the value, or an empty string if the parameter is not set.
    ///
    /// @throws IOException if the files cannot be read, with the server's reason.
    public String of(String name) throws IOException, InterruptedException {
        Tool question =
                Tool.start(
                        List.of(
                                settings.binary("postgres").toString(),
                                // As the first argument, -C also works for root.
                                "-C",
                                name,
                                "-D",
                                settings.dataDirectory().toString(),
                                "-c",
                                "config_file=" + file()),
                        CleanEnvironment.forTool(),
                        settings.dataDirectory(),
                        log);
        if (!question.await(RESPONSE_TIMEOUT)) {
            question.kill();
            throw new IOException("postgres -C " + name + " timed out");
        }
        if (!question.result().succeeded()) {
            throw new IOException(
                    "%s cannot be read: %s".formatted(file(), question.result().lastLines()));
        }
        return question.outputText().strip();
    }
}
