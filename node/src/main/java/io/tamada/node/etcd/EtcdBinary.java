package io.tamada.node.etcd;

import io.tamada.platform.supervision.SupervisedEnvironment;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The path and the version of the `etcd` binary.
///
/// @param minor the minor version of etcd 3.
public record EtcdBinary(Path path, int minor, int patch) {

    static final Pattern VERSION = Pattern.compile("\\b3\\.(\\d{1,4})\\.(\\d{1,4})");

    private static final int OLDEST = 4;
    private static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(20);
    private static final String HOW_TO_INSTALL =
            "install the package etcd-server on Debian and Ubuntu 24.04, and otherwise copy etcd from a release of version 3.5 at https://github.com/etcd-io/etcd/releases to /usr/local/bin";
    private static final String VERSION_OUTPUT = "etcd Version: ";

    /// @throws IOException with a message for the operator, if no usable binary is found.
    public static EtcdBinary find(@Nullable String searchPath)
            throws IOException, InterruptedException {
        String directories = searchPath == null ? "" : searchPath + ":";
        for (String directory : (directories + "/usr/bin:/usr/local/bin").split(":", -1)) {
            Path program = Path.of(directory, "etcd");
            if (!directory.isEmpty() && Files.isExecutable(program)) {
                return of(program);
            }
        }
        throw new IOException("the etcd binary was not found in PATH; " + HOW_TO_INSTALL);
    }

    private static EtcdBinary of(Path program) throws IOException, InterruptedException {
        ProcessBuilder builder = new ProcessBuilder(program.toString(), "--version");
        SupervisedEnvironment.replace(builder.environment());
        builder.redirectErrorStream(true);
        Process process = builder.start();
        process.getOutputStream().close();
        String reported =
                new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        if (!process.waitFor(RESPONSE_TIMEOUT.toSeconds(), TimeUnit.SECONDS)) {
            process.destroyForcibly();
        }
        Matcher version =
                VERSION.matcher(reported.substring(Math.max(0, reported.indexOf(VERSION_OUTPUT))));
        if (!version.find() || Integer.parseInt(version.group(1)) < OLDEST) {
            throw new IOException(
                    "%s is not etcd 3.%d or later (%s); %s"
                            .formatted(
                                    program,
                                    OLDEST,
                                    reported.strip().lines().findFirst().orElse("no output"),
                                    HOW_TO_INSTALL));
        }
        return new EtcdBinary(
                program, Integer.parseInt(version.group(1)), Integer.parseInt(version.group(2)));
    }

    String version() {
        return "3." + minor + "." + patch;
    }
}
