package io.tamada.features.upgrade;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.argumentSet;

import io.tamada.core.cluster.ClusterView;
import io.tamada.core.cluster.LeaderKey;
import io.tamada.core.member.Member;
import io.tamada.core.member.MemberName;
import io.tamada.core.member.MemberRole;
import io.tamada.core.member.MemberState;
import io.tamada.features.api.Diagnosis;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

class UpgradeFindingsTest {

    private static final long SIZE = 1_000_000;
    private static final MemberUpgradeReport READY = report(17, "ltree", 2 * SIZE);

    private static MemberUpgradeReport report(int installed, String extension, long freeBytes) {
        return report(installed, extension, freeBytes, 0);
    }

    private static MemberUpgradeReport report(
            int installed, String extension, long freeBytes, long copyRate) {
        return new MemberUpgradeReport(
                List.of(15, installed),
                List.of(extension),
                null,
                null,
                freeBytes,
                "1",
                null,
                List.of(),
                /* rehearses= */ true,
                copyRate);
    }

    private static Member member(String name, MemberRole role, MemberState state) {
        return Member.at(new MemberName(name), "https://" + name).withRole(role).withState(state);
    }

    /// @param standby null if it does not respond.
    private static UpgradeFindings of(
            MemberUpgradeReport primary,
            @Nullable MemberUpgradeReport standby,
            SourceFacts.PresentSlot... slots) {
        return of(15, List.of(), primary, standby, slots);
    }

    private static UpgradeFindings of(
            int from,
            List<String> subscriptions,
            MemberUpgradeReport primary,
            @Nullable MemberUpgradeReport standby,
            SourceFacts.PresentSlot... slots) {
        ClusterView view =
                ClusterView.EMPTY
                        .withLeader(new LeaderKey(new MemberName("db1"), 1, 1, 1))
                        .withMembers(
                                List.of(
                                        member("db1", MemberRole.PRIMARY, MemberState.RUNNING),
                                        member("db2", MemberRole.REPLICA, MemberState.RUNNING)
                                                .withReplicationState("streaming")));
        SortedMap<String, MemberUpgradeReport> reports = new TreeMap<>(Map.of("db1", primary));
        if (standby != null) {
            reports.put("db2", standby);
        }
        var source =
                new SourceFacts(
                        from,
                        "postgres",
                        true,
                        List.of(),
                        new TreeMap<>(Map.of("max_replication_slots", "30")),
                        SIZE,
                        new TreeSet<>(Set.of("ltree")),
                        List.of(),
                        List.of(),
                        List.of(slots),
                        subscriptions,
                        List.of(),
                        List.of());
        return new UpgradeFindings(view, source, reports, Math.max(17, from + 1));
    }

    private static SourceFacts.PresentSlot slot(String name, String kind) {
        return new SourceFacts.PresentSlot(name, kind.equals("logical"), !kind.equals("idle"));
    }

    static Stream<Arguments> clusters() {
        MemberUpgradeReport full = report(17, "ltree", SIZE);
        return Stream.of(
                argumentSet(
                        "ready",
                        of(READY, READY, slot("db2", "active")),
                        0,
                        "db2 can keep the old version"),
                argumentSet(
                        "unknown speed of a clone",
                        of(READY, READY),
                        0,
                        "no standby for about 10 s, while one standby copies 977 kB at 112 MB/s (assuming"),
                argumentSet(
                        "slow clone",
                        of(READY, report(17, "ltree", 2 * SIZE, 1000)),
                        0,
                        "WARN  standbys: the cluster will have no standby for about 16 min"),
                argumentSet(
                        "no response",
                        of(READY, null),
                        1,
                        "FAIL  db2: the agent is not responding"),
                argumentSet(
                        "no binaries",
                        of(READY, report(16, "ltree", 2 * SIZE)),
                        1,
                        "FAIL  db2: PostgreSQL 17 is not installed"),
                argumentSet(
                        "no extension",
                        of(READY, report(17, "other", 2 * SIZE)),
                        1,
                        "missing for PostgreSQL 17: ltree"),
                argumentSet("a full standby", of(READY, full), 0, "the primary copies"),
                argumentSet("full disks", of(full, full), 1, "FAIL  disk space"),
                argumentSet(
                        "a logical slot",
                        of(READY, READY, slot("cdc", "logical")),
                        1,
                        "FAIL  slot cdc"),
                argumentSet(
                        "a follower", of(READY, READY, slot("far", "active")), 1, "FAIL  slot far"),
                argumentSet(
                        "a subscription before 17",
                        of(16, List.of("prices in the database shop"), READY, READY),
                        1,
                        "FAIL  subscriptions: pg_upgrade would lose the tables and the position of prices"),
                argumentSet(
                        "a subscription of 17",
                        of(
                                17,
                                List.of("prices in the database shop"),
                                report(18, "ltree", 2 * SIZE),
                                report(18, "ltree", 2 * SIZE)),
                        0,
                        "would lack changes after a rollback: prices"),
                argumentSet(
                        "more subscriptions than 18 allows by default",
                        of(
                                17,
                                Collections.nCopies(11, "prices in the database shop"),
                                report(18, "ltree", 2 * SIZE),
                                report(18, "ltree", 2 * SIZE)),
                        0,
                        "-p max_active_replication_origins=30"),
                argumentSet(
                        "a member that is down",
                        of(READY, READY, slot("db3", "idle")),
                        0,
                        "WARN  slot db3"));
    }

    @ParameterizedTest
    @MethodSource("clusters")
    void onlyWhatWouldBreakIsAFailure(UpgradeFindings findings, int failures, String text) {
        var diagnosis = new Diagnosis();
        findings.addTo(diagnosis);

        assertThat(diagnosis.text()).contains(text);
        assertThat(diagnosis.count(Diagnosis.Grade.FAIL)).isEqualTo(failures);
    }

    @Test
    void theObjectionOfPgUpgradeOmitsTheChecksThatHavePassed() {
        List<String> output =
                List.of(
                        "Performing Consistency Checks",
                        "-----",
                        "Checking cluster versions     ok",
                        "Checking for reg* data types    fatal",
                        "Your installation contains",
                        "    one of them.",
                        "Failure, exiting");

        assertThat(PgUpgradeRun.objection(output))
                .isEqualTo(
                        "Checking for reg* data types fatal Your installation contains one of them.");
    }
}
