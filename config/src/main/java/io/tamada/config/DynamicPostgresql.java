package io.tamada.config;

import io.tamada.platform.settings.ClusterSettings;
import io.tamada.postgres.hooks.Scripts;
import java.util.ArrayList;
import java.util.List;

/// The settings of the dynamic configuration that are usually in a member's file: the user's
/// commands and the options of pg_basebackup. As in Patroni, the file takes precedence.
///
/// @param basebackup options in the form for the command line.
/// @param warnings a message for each setting of the whole configuration that is ignored.
/// @param unsupported a message for each [UnsupportedSetting] of the whole configuration.
public record DynamicPostgresql(
        Scripts scripts, List<String> basebackup, List<String> warnings, List<String> unsupported) {

    public static final DynamicPostgresql NOTHING =
            new DynamicPostgresql(Scripts.NONE, List.of(), List.of(), List.of());

    public DynamicPostgresql {
        basebackup = List.copyOf(basebackup);
        warnings = List.copyOf(warnings);
        unsupported = List.copyOf(unsupported);
    }

    /// @param json the dynamic configuration; if it is not an object, it contains no settings.
    public static DynamicPostgresql of(String json) {
        YamlValue.Mapping whole = JsonValueReader.read(json);
        if (whole == null) {
            return NOTHING;
        } else if (!(whole.entries().get("postgresql") instanceof YamlValue.Mapping)) {
            return new DynamicPostgresql(
                    Scripts.NONE, List.of(), UnknownKeys.in(whole), UnsupportedCheck.in(whole));
        }
        Problems problems = new Problems();
        Section section =
                Section.root(problems, whole, ClusterSettings.schema()).section("postgresql");
        Scripts scripts = ScriptsReader.read(section);
        List<String> basebackup = PostgresqlReader.baseBackup(section);
        List<String> warnings = new ArrayList<>(problems.errors());
        warnings.addAll(UnknownKeys.in(whole));
        return new DynamicPostgresql(scripts, basebackup, warnings, UnsupportedCheck.in(whole));
    }
}
