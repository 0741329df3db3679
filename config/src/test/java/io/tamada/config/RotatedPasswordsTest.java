package io.tamada.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.config.RotatedPasswords.RotatedPassword;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RotatedPasswordsTest {

    @TempDir Path root;

    private Path file(String password) throws IOException {
        return Files.writeString(
                root.resolve("tamada.yml"),
                """
                scope: main
                name: db1
                restapi: {listen: '127.0.0.1:8008', authentication: {username: admin, password: %1$s}}
                etcd3: {host: 127.0.0.1}
                postgresql:
                  listen: 127.0.0.1
                  data_dir: %2$s
                  authentication: {superuser: {password: %1$s}, replication: {username: r, password: %1$s}}
                """
                        .formatted(password, root.resolve("data")));
    }

    private AgentSettings agent(String password) throws IOException {
        return ((SettingsResult.Loaded) SettingsReader.read(file(password), Map.of())).settings();
    }

    private Secret ofCommand(String password) throws IOException {
        var loaded =
                (DcsSettings.DcsSettingsResult.Loaded)
                        DcsSettings.read(file(password), null, Map.of());
        return Objects.requireNonNull(loaded.settings().authentication()).password();
    }

    @Test
    void aRotatedPasswordOverridesTheFileUntilTheOperatorWritesANewOne() throws IOException {
        AgentSettings before = agent("old");
        var rotated =
                new RotatedPassword(
                        7,
                        new Secret("new"),
                        new Secret("other"),
                        Set.of(RotatedPassword.digest(new Secret("old"))));
        Path state = Files.createDirectory(root.resolve("data.tamada"));
        new RotatedPasswords(Map.of(RotatedAccount.API, rotated, RotatedAccount.SUPERUSER, rotated))
                .write(root.resolve("data"));

        AgentSettings after = agent("old");
        assertThat(RotatedAccount.values())
                .extracting(account -> Objects.requireNonNull(account.password(after)).reveal())
                .containsExactly("old", "new", "new");
        assertThat(after.reloadedInto(before).rotated().of(RotatedAccount.API)).isEqualTo(rotated);
        assertThat(before.reload(after).needRestart()).isEmpty();
        assertThat(ofCommand("old").reveal()).isEqualTo("new");
        assertThat(Files.getPosixFilePermissions(state.resolve("passwords.json")))
                .isEqualTo(PosixFilePermissions.fromString("rw-------"));

        assertThat(RotatedAccount.API.password(agent("typed"))).isEqualTo(new Secret("typed"));
        assertThat(agent("typed").rotated().other(RotatedAccount.API)).isNull();
        assertThat(ofCommand("typed").reveal()).isEqualTo("typed");

        Files.writeString(state.resolve("passwords.json"), "{damaged");
        assertThat(agent("old").reload(before).isEmpty()).isTrue();
    }
}
