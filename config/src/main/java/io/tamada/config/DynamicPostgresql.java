package io.tamada.config;

import io.tamada.platform.settings.ClusterSettings;
import io.tamada.postgres.hooks.Scripts;
import java.util.ArrayList;
import java.util.List;

/// What the dynamic configuration says of matters that usually stand in a member's file: the user's
/// commands and the options of pg_basebackup. Patroni takes them from both, and the file wins.
///
/// @param basebackup ready for the command line.
/// @param doubts a sentence for each setting of the whole configuration that counts for nothing.
public record DynamicPostgresql(Scripts scripts, List<String> basebackup, List<String> doubts) {

    public static final DynamicPostgresql NOTHING =
            new DynamicPostgresql(Scripts.NONE, List.of(), List.of());

    public DynamicPostgresql {
        basebackup = List.copyOf(basebackup);
        doubts = List.copyOf(doubts);
    }

    /// @param json the dynamic configuration; a text that is no object says nothing.
    public static DynamicPostgresql of(String json) {
        if (!(new YamlReader(new Problems()).value(json, "config", null)
                        instanceof YamlValue.Mapping whole)
                || !(whole.entries().get("postgresql") instanceof YamlValue.Mapping)) {
            return new DynamicPostgresql(Scripts.NONE, List.of(), UnknownKeys.in(json));
        }
        Problems problems = new Problems();
        Section section =
                Section.root(problems, whole, ClusterSettings.schema()).section("postgresql");
        Scripts scripts = ScriptsReader.read(section);
        List<String> basebackup = PostgresqlReader.baseBackup(section);
        List<String> doubts = new ArrayList<>(problems.errors());
        doubts.addAll(UnknownKeys.in(json));
        return new DynamicPostgresql(scripts, basebackup, doubts);
    }
}
