package io.tamada.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Runs `.ci/complete` and `packaging/release` in a repository whose launcher runs no test.
@Timeout(60)
@Tag("slow")
class CompleteRunTest {

    private static final String COMMIT =
            "git add -A && git -c user.name=test -c user.email=test@example.com commit -qm test";

    @TempDir Path checkout;

    private record ShellResult(int code, String output) {}

    private ShellResult shell(String command) throws IOException, InterruptedException {
        Process process =
                new ProcessBuilder("/bin/sh", "-c", command)
                        .directory(checkout.toFile())
                        .redirectErrorStream(true)
                        .start();
        String output = new String(process.getInputStream().readAllBytes(), UTF_8);
        return new ShellResult(process.waitFor(), output);
    }

    @BeforeEach
    void makeRepository() throws Exception {
        LauncherFiles.copyTo(checkout);
        Files.writeString(
                checkout.resolve("tamada"),
                """
                #!/bin/sh
                case "$*" in *"${WHEN:-never}"*) ;; *) RESULT='2 passed, 0 failed, 1 skipped' CODE=0 ;; esac
                echo "$RESULT" >"$TAMADA_RESULT_FILE"
                case "$*" in *--versions*) mkdir -p .build/complete/versions ;; esac
                echo "ran $*"
                exit "$CODE"
                """);
        Files.createDirectory(checkout.resolve("packaging"));
        Files.copy(Path.of("../packaging/release"), checkout.resolve("packaging/release"));
        Files.writeString(checkout.resolve("pom.xml"), "<revision>1.0.0</revision>\n");
        Files.writeString(checkout.resolve(".gitignore"), ".build/\n");
        assertThat(shell("git init -q && " + COMMIT).code()).isZero();
    }

    @Test
    void aReleaseNeedsACompleteRunOfTheSameSources() throws Exception {
        assertThat(shell(".ci/complete").code()).isZero();
        assertThat(shell(".ci/complete --verify").code()).isZero();
        assertThat(shell(".ci/complete --list").output().lines())
                .isNotEmpty()
                .allMatch(line -> line.matches("\\S+ passed in \\d+ s"));

        assertThat(shell("touch new && " + COMMIT + " && .ci/complete check").code()).isZero();
        ShellResult release = shell("sh packaging/release 1.1.0");

        assertThat(release.output()).contains("for: quick components", "Run .ci/complete");
        assertThat(release.code()).isEqualTo(2);
    }

    @ParameterizedTest
    @CsvSource({
        "1, '1 passed, 1 failed, 0 skipped; FAILED: the tests'",
        "0, '2 passed, 0 failed, 1 skipped; skipped the S3 tests'",
        "0, skipped the tests of the image"
    })
    void onlyAPartThatHasFailedOrSkippedTestsIsRepeated(int code, String result) throws Exception {
        ShellResult first =
                shell("WHEN=--components CODE=%d RESULT='%s' .ci/complete".formatted(code, result));

        assertThat(first.code()).isEqualTo(1);
        assertThat(shell(".ci/complete --verify").output()).contains("for: components;");
        assertThat(shell(".ci/complete").output().lines().filter(it -> it.startsWith("ran ")))
                .containsExactly("ran test --components --thorough");
    }
}
