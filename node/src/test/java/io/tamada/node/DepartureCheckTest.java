package io.tamada.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.core.cluster.ClusterView;
import io.tamada.core.cluster.Departures;
import io.tamada.core.member.MemberName;
import io.tamada.core.port.ClusterStore.ReadResult;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DepartureCheckTest {

    private static final ReadResult NOBODY_LEFT = reading(List.of(), List.of());
    private static final ReadResult REMOVED = reading(List.of("db_2"), List.of("db_2"));

    @TempDir private Path directory = Path.of("");

    private final List<String> actions = new ArrayList<>();

    private static ReadResult reading(List<String> left, List<String> removed) {
        Departures departures = new Departures(new TreeSet<>(left), new TreeSet<>(removed));
        return new ReadResult.View(ClusterView.EMPTY.withDepartures(departures), false, false);
    }

    private DepartureCheck start(boolean isNew) {
        return new DepartureCheck(
                new MemberName("db-2"),
                "db-2",
                isNew,
                new DepartureFiles(directory),
                (_, _) -> actions.add("readmit"),
                () -> actions.add("stop"));
    }

    @Test
    void aRemovedMachineNeverSeesTheClusterAndDoesNotStartAgain() {
        DepartureCheck check = start(false);

        assertThat(check.checked(REMOVED)).isInstanceOf(ReadResult.Unreachable.class);
        assertThat(check.checked(NOBODY_LEFT)).isInstanceOf(ReadResult.Unreachable.class);
        assertThat(actions).containsExactly("stop");
        assertThat(new DepartureFiles(directory).whyNotStart())
                .contains(directory.resolve("leave").toString());
    }

    @Test
    void deletingTheFileLetsItRejoinOnce() throws IOException {
        var _ = start(false).checked(REMOVED);
        Files.delete(directory.resolve("leave"));
        DepartureCheck check = start(false);

        assertThat(check.checked(REMOVED)).isEqualTo(REMOVED);
        assertThat(check.checked(NOBODY_LEFT)).isEqualTo(NOBODY_LEFT);
        assertThat(start(false).checked(REMOVED)).isInstanceOf(ReadResult.Unreachable.class);
        assertThat(actions).containsExactly("stop", "readmit", "stop");
    }

    @Test
    void aNewMachineTakesOverTheNameAndCanBeRemovedLater() {
        DepartureCheck check = start(true);

        assertThat(check.checked(REMOVED)).isEqualTo(REMOVED);
        assertThat(check.checked(NOBODY_LEFT)).isEqualTo(NOBODY_LEFT);
        assertThat(check.checked(REMOVED)).isInstanceOf(ReadResult.Unreachable.class);
        assertThat(actions).containsExactly("readmit", "stop");
    }
}
