package io.tamada.features.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.core.time.Monotonic;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class DatabaseScheduleTest {

    private static final DatabaseSurvey FULL =
            new DatabaseSurvey(
                    1,
                    1,
                    List.of(
                            new DatabaseSurvey.SequenceUse(
                                    "public", "s", 9, true, true, 1, 0, null)),
                    List.of());

    private final DatabaseSchedule schedule = new DatabaseSchedule();
    private Monotonic now = new Monotonic(0);

    static ServerSurvey.DatabaseRow database(long oid, long writes) {
        return new ServerSurvey.DatabaseRow(oid, "d" + oid, 0, 0, 0, writes, true, false, null);
    }

    /// Returns the OIDs of the databases that are checked in this time.
    private List<Long> run(int minutes, DatabaseSurvey result) {
        List<Long> checked = new ArrayList<>();
        for (int round = 0; round < minutes / 5; round++) {
            now = now.plus(Duration.ofMinutes(5));
            schedule.beginRound();
            for (var next = schedule.nextDue(now); next != null; next = schedule.nextDue(now)) {
                schedule.succeeded(next, result, now);
                schedule.charge(next);
                checked.add(next.oid());
            }
        }
        return checked;
    }

    @Test
    void fiveHundredDatabasesAreCheckedInTurnBeforeTheAlertFires() {
        schedule.update(IntStream.rangeClosed(1, 500).mapToObj(oid -> database(oid, oid)).toList());
        assertThat(run(5, DatabaseSurvey.NONE)).startsWith(500L).hasSizeLessThan(5);
        var _ = run(18 * 60, FULL);
        assertThat(schedule.results())
                .hasSize(500)
                .noneMatch(DatabaseSchedule.CheckedDatabase::isUnchecked);
    }

    @Test
    void anIdleDatabaseIsCheckedRarely() {
        schedule.update(List.of(database(1, 0), database(2, 0)));
        assertThat(run(10, DatabaseSurvey.NONE)).containsExactly(1L, 2L);
        schedule.update(List.of(database(1, 0), database(2, 7)));
        assertThat(run(1380, DatabaseSurvey.NONE)).containsExactly(2L);
        assertThat(run(55, DatabaseSurvey.NONE)).containsExactly(1L);
        schedule.invalidate();
        assertThat(run(5, DatabaseSurvey.NONE)).hasSize(2);
    }

    @Test
    void manySequencesDelayTheNextCheck() {
        schedule.update(List.of(database(1, 0), database(2, 0)));
        assertThat(run(20, new DatabaseSurvey(20_000, 0, List.of(), List.of())))
                .containsExactly(1L);
    }

    @Test
    void aFailureKeepsTheFindingAndADroppedDatabaseLosesIt() {
        schedule.update(List.of(database(1, 0), database(2, 0)));
        schedule.succeeded(database(2, 0), FULL, now);
        schedule.failed(database(2, 0), "lock timeout", now);
        assertThat(schedule.results().getLast().facts()).isEqualTo(FULL);
        assertThat(schedule.byUrgency(now)).containsExactly(database(2, 0), database(1, 0));
        schedule.update(List.of(database(1, 0)));
        assertThat(schedule.results()).hasSize(1);
    }

    @Test
    void templatesAndLockedDatabasesAreNotOpened() {
        schedule.update(
                List.of(
                        new ServerSurvey.DatabaseRow(1, "template", 0, 0, 0, 0, false, false, null),
                        new ServerSurvey.DatabaseRow(2, "locked", 0, 0, 0, 0, true, true, null)));
        assertThat(run(10, FULL)).isEmpty();
        assertThat(schedule.byUrgency(now)).isEmpty();
    }
}
