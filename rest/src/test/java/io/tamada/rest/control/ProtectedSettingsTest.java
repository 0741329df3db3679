package io.tamada.rest.control;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.platform.settings.SettingDefinition;
import io.tamada.platform.settings.SettingType;
import io.tamada.platform.settings.SettingsProvider;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.node.ObjectNode;

public class ProtectedSettingsTest {

    /// The setting of an imaginary feature, which is installed for the tests of this module.
    public static final class ExampleProtectedSetting implements SettingsProvider {

        @Override
        public List<SettingDefinition<?>> settings() {
            return List.of(
                    SettingDefinition.cluster("tamada.sample.sql", SettingType.TEXT)
                            .protect()
                            .describedAs("Specifies a statement."));
        }
    }

    private static Set<String> changed(String before, String after) {
        return ConfigPatch.changedCommands(json(before), json(after));
    }

    private static ObjectNode json(String text) {
        return Objects.requireNonNull(JsonBody.parse(text.replace('\'', '"')));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "pg_hba",
                "pg_ident",
                "hba_file",
                "ident_file",
                "custom_conf",
                "log_directory",
                "log_filename",
                "external_pid_file",
                "oauth_validator_libraries",
                "extension_control_path",
                "archive_command",
                "archive_cleanup_command",
                "archive_library",
                "restore_command",
                "recovery_end_command",
                "ssl_passphrase_command",
                "shared_preload_libraries",
                "session_preload_libraries",
                "local_preload_libraries",
                "jit_provider",
                "dynamic_library_path",
                "callbacks",
                "pre_promote",
                "before_stop",
                "create_replica_methods",
                "create_replica_method",
                "basebackup",
                "command",
                "ARCHIVE_COMMAND"
            })
    void aSettingOfPatroniIsProtectedInEverySection(String name) {
        assertThat(changed("{}", "{'any': {'" + name + "': 'x'}}")).containsExactly("any." + name);
    }

    @Test
    void aSettingOfAFeatureIsProtectedOnlyAtItsKey() {
        String set = "{'tamada': {'sample': {'sql': 'SELECT 1'}}}";

        assertThat(changed("{}", set)).containsExactly("tamada.sample.sql");
        assertThat(changed(set, "{'tamada': 0}")).containsExactly("tamada.sample.sql");
        assertThat(changed(set, set)).isEmpty();
        assertThat(changed("{}", "{'sql': 'x', 'tamada': {'sample': {'other': 1}}}")).isEmpty();
    }

    @Test
    void aKeyWithDotsDoesNotHideAChange() {
        String before = "{'postgresql': {'parameters': {'archive_command': 'a'}}}";
        String after =
                "{'postgresql': {'parameters': {'archive_command': 'b'}},"
                        + " 'postgresql.parameters': {'archive_command': 'a'}}";

        assertThat(changed(before, after)).containsExactly("postgresql.parameters.archive_command");
    }
}
