package io.tamada.platform.log;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class MovedLoggersTest {

    @Test
    void aNameOfTheFirstReleaseStillMeansTheSameLines() {
        assertThat(MovedLoggers.namesOf("io.tamada.agent.postgres.Rewind"))
                .startsWith("io.tamada.agent.postgres.Rewind")
                .contains("io.tamada.postgres.copy.Rewind");
        assertThat(MovedLoggers.namesOf("io.tamada.agent.postgres"))
                .containsExactly("io.tamada.agent.postgres", "io.tamada.postgres");
        assertThat(MovedLoggers.namesOf("io.tamada.agent"))
                .contains("io.tamada.agent", "io.tamada.postgres", "io.tamada.cli");
        assertThat(MovedLoggers.namesOf("io.tamada")).containsExactly("io.tamada");
        assertThat(MovedLoggers.namesOf("io.netty")).containsExactly("io.netty");
    }

    /// All classes of that package that wrote to the log in the first release.
    @ParameterizedTest
    @ValueSource(
            strings = {
                "ArchiveBacklog",
                "BaseBackup",
                "Callbacks",
                "ClientKeys",
                "ClusterRecordFile",
                "CommandQueue",
                "CopiedTablespaces",
                "DataFiles",
                "DirectoryWatch",
                "InitdbLeftovers",
                "LeaderlessCopy",
                "LinuxPostgresControl",
                "LiveConfiguration",
                "LocalProbe",
                "OldDirectory",
                "OperationRunner",
                "Originals",
                "Orphans",
                "OutputWatch",
                "RemoteLook",
                "Rewind",
                "ScriptRun",
                "ServerCommands",
                "ServerMonitor",
                "ServerPlaces",
                "ServerStart",
                "ServerStop",
                "SlotCommands",
                "SlotCopies",
                "StaleLock",
                "StorageProbe",
                "StreamProbe"
            })
    void eachLoggerOfTheServersSteeringLeadsToAClass(String type) {
        assertThat(MovedLoggers.namesOf("io.tamada.agent.postgres." + type))
                .anyMatch(MovedLoggersTest::isClass);
    }

    private static boolean isClass(String name) {
        try {
            Class.forName(name, false, MovedLoggersTest.class.getClassLoader());
            return true;
        } catch (ClassNotFoundException _) {
            return false;
        }
    }
}
