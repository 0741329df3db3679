package io.tamada.platform.log;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Packages that had another name in the first release: `log.loggers` of that time still works.
final class MovedLoggers {

    private static final String POSTGRES = "io.tamada.agent.postgres";

    private static final Map<String, String> MOVED =
            new TreeMap<>(
                    Map.of(
                            "io.tamada.agent.cli",
                            "io.tamada.cli",
                            "io.tamada.agent.hooks",
                            "io.tamada.postgres.hooks",
                            "io.tamada.agent.os",
                            "io.tamada.postgres.os",
                            POSTGRES,
                            "io.tamada.postgres"));

    /// Where the classes of [#POSTGRES] are now. A class is looked for in all of them: a logger
    /// that nobody writes to does no harm.
    private static final List<String> ROOMS =
            List.of("config", "copy", "files", "hooks", "operation", "program", "server", "slot");

    /// Classes of [#POSTGRES] that have another name now.
    private static final Map<String, String> RENAMED =
            Map.of(
                    "LeaderlessCopy", "ScriptedCopy",
                    "OldDirectory", "ReplacedDirectory",
                    "Originals", "OriginalConfiguration",
                    "Orphans", "OrphanedProcesses",
                    "RemoteLook", "RemoteTimelineQuery");

    private MovedLoggers() {}

    /// All loggers that a configured name stands for, itself first.
    static List<String> namesOf(String configured) {
        List<String> names = new ArrayList<>(List.of(configured));
        MOVED.forEach(
                (old, now) -> {
                    if (isWithin(configured, old)) {
                        names.add(now + configured.substring(old.length()));
                    } else if (isWithin(old, configured) && !isWithin(now, configured)) {
                        names.add(now);
                    }
                });
        if (configured.startsWith(POSTGRES + ".")) {
            String type = configured.substring(POSTGRES.length() + 1);
            for (String room : ROOMS) {
                names.add("io.tamada.postgres." + room + "." + RENAMED.getOrDefault(type, type));
            }
        }
        return names;
    }

    private static boolean isWithin(String name, String of) {
        return name.equals(of) || name.startsWith(of + ".");
    }
}
