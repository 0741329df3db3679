package io.tamada.postgres.files;

import io.tamada.platform.process.CleanEnvironment;
import io.tamada.platform.process.Tool;
import io.tamada.postgres.settings.InstanceSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/// What the configuration files of an instance say, `postgresql.auto.conf` and included ones among
/// them, as the server's own program reads them (`postgres -C`). The server need not run.
public final class ConfiguredSettings {

    private static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(30);

    private final InstanceSettings settings;
    private final Path log;

    /// @param log of its own for each of these: two may ask at once.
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

    /// Empty where it is not set.
    ///
    /// @throws IOException when the files cannot be read, with the server's reason.
    public String of(String name) throws IOException, InterruptedException {
        Tool question =
                Tool.start(
                        List.of(
                                settings.binary("postgres").toString(),
                                // In the first place it is answered for root, too.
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
            throw new IOException("postgres -C " + name + " does not answer");
        }
        if (!question.result().succeeded()) {
            throw new IOException(
                    "%s cannot be read: %s".formatted(file(), question.result().lastLines()));
        }
        return question.outputText().strip();
    }
}
