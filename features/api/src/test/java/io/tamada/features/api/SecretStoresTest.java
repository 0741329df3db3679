package io.tamada.features.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Reads the file that `tamada.secret_file` names.
class SecretStoresTest {

    private static final String SECRET = "hush 0123456789abcdef";

    @TempDir Path root;

    private String read(String contents) throws Exception {
        return SecretStores.read(Files.writeString(root.resolve("secret"), contents).toString());
    }

    @ParameterizedTest
    @ValueSource(strings = {SECRET, SECRET + "\n", "\uFEFF" + SECRET + "\r\n\r\n"})
    void whatAnEditorAddsIsNotPartOfTheSecret(String contents) throws Exception {
        assertThat(read(contents)).isEqualTo(SECRET);
    }

    @Test
    void otherContentsAreRefusedWithoutBeingShown() {
        for (String contents : List.of("", "hush\n", SECRET + "\n" + SECRET, "hush".repeat(1025))) {
            assertThatThrownBy(() -> read(contents))
                    .hasMessageStartingWith("tamada.secret_file: found other contents")
                    .hasMessageNotContaining("hush");
        }
    }

    @Test
    void aFileThatCannotBeReadIsNamed() {
        for (Path file : List.of(root, root.resolve("missing"))) {
            assertThatThrownBy(() -> SecretStores.read(file.toString()))
                    .hasMessageStartingWith("tamada.secret_file: " + file + " cannot be read");
        }
    }
}
