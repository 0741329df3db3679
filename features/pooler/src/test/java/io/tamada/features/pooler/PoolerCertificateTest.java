package io.tamada.features.pooler;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tamada.platform.process.ShortCommand;
import io.tamada.platform.tls.PemFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("slow")
class PoolerCertificateTest {

    @TempDir private Path directory;

    private void generate(String name, String keyType) throws IOException {
        List<String> command =
                new ArrayList<>(
                        List.of("openssl", "req", "-x509", "-nodes", "-subj", "/CN=" + name));
        command.addAll(List.of(("-newkey " + keyType).split(" ", -1)));
        command.addAll(
                List.of(
                        "-keyout",
                        directory + "/" + name + ".key",
                        "-out",
                        directory + "/" + name + ".crt"));
        var _ = ShortCommand.run(command, "");
    }

    private void install(String name, String suffix) throws IOException {
        Files.copy(
                directory.resolve(name + suffix),
                directory.resolve("server" + suffix),
                StandardCopyOption.REPLACE_EXISTING);
    }

    /// Each call acts as a newly started agent.
    private @Nullable String refresh() throws IOException {
        return new PoolerCertificate(copy())
                .refresh(directory.resolve("server.crt"), directory.resolve("server.key"));
    }

    private Path copy() {
        return directory.resolve("pooler/server.pem");
    }

    private String presented() throws Exception {
        return PemFiles.certificates(copy()).getFirst().getSubjectX500Principal().getName();
    }

    @ParameterizedTest
    @ValueSource(strings = {"rsa:2048", "ec -pkeyopt ec_paramgen_curve:prime256v1", "ed25519"})
    void theCopyChangesOnlyWhenCertificateAndKeyMatch(String keyType) throws Exception {
        generate("old", keyType);
        generate("new", keyType);
        install("old", ".crt");
        install("old", ".key");
        assertThat(refresh()).isNull();
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(copy())))
                .isEqualTo("rw-------");

        install("new", ".crt");
        assertThat(refresh()).contains("previous certificate", "does not belong");
        Files.delete(directory.resolve("server.key"));
        assertThat(refresh()).contains("previous certificate", "server.key");
        assertThat(presented()).isEqualTo("CN=old");

        install("new", ".key");
        assertThat(refresh()).isNull();
        assertThat(presented()).isEqualTo("CN=new");
    }

    @Test
    void withoutACopyAMissingFileIsAnError() {
        assertThatThrownBy(this::refresh).isInstanceOf(NoSuchFileException.class);
    }
}
