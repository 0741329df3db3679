package io.tamada.cli.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.cli.view.EtcdVotes;
import io.tamada.command.ClusterViews;
import io.tamada.config.mapping.SettingsAsWritten;
import io.tamada.core.cluster.ClusterConfig;
import io.tamada.core.cluster.ClusterStatus;
import io.tamada.core.cluster.ClusterView;
import io.tamada.core.cluster.LeaderKey;
import io.tamada.core.cluster.LeaderTerm;
import io.tamada.core.cluster.RestoreBarrier;
import io.tamada.core.cluster.SyncState;
import io.tamada.core.member.Member;
import io.tamada.core.member.MemberName;
import io.tamada.core.member.MemberRole;
import io.tamada.core.wal.Lsn;
import io.tamada.core.wal.Timeline;
import io.tamada.features.api.Diagnosis;
import io.tamada.node.etcd.ClusterSecret;
import io.tamada.node.etcd.NodeCertificates;
import io.tamada.platform.json.Json;
import io.tamada.platform.tls.PemFiles;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;

@Tag("slow")
class DoctorTest {

    private static final Instant NOW = Instant.parse("2026-03-01T12:00:00Z");
    private static final ClusterView VIEW =
            ClusterViews.view(
                    "a",
                    ClusterViews.member("a", MemberRole.PRIMARY),
                    ClusterViews.member("b", MemberRole.REPLICA));

    private final Diagnosis diagnosis = new Diagnosis();

    private static JsonNode json(String text) throws Exception {
        return Json.MAPPER.readTree(text.replace('\'', '"'));
    }

    private static MemberChecks.MemberReport said(String tamada) throws Exception {
        return new MemberChecks.MemberReport(
                json("{'state': 'running', 'tamada': {" + tamada + "}}"),
                json("{'leader': 'a', 'time': '2026-03-01T12:00:00.2Z'}"),
                "",
                NOW);
    }

    private String checked(MemberChecks.MemberReport reported) {
        new MemberChecks(diagnosis).member(VIEW, "b", reported);
        return diagnosis.text();
    }

    @Test
    void aServerThatFailsEveryLoginIsReported() throws Exception {
        assertThat(checked(said("'login_failure': 'out of memory'")))
                .contains("FAIL  b: every new login fails: out of memory");
    }

    @Test
    void aHealthyClusterFailsNowhere() throws Exception {
        MemberChecks checks = new MemberChecks(diagnosis);
        MemberChecks.MemberReport good =
                said(
                        "'guard': {'mode': 'required', 'state': 'armed'},"
                                + "'storage': {'free_bytes': 50000000, 'total_bytes': 100000000},"
                                + "'slots': [{'name': 's', 'active': false, 'retained_bytes': 9}]");
        checks.times(VIEW);
        checks.leader(VIEW, Map.of("a", good, "b", good));
        checks.member(VIEW, "a", good);
        checks.member(VIEW, "b", good);
        assertThat(diagnosis.findings())
                .isNotEmpty()
                .allMatch(finding -> finding.grade() == Diagnosis.Grade.OK);
        assertThat(diagnosis.text())
                .contains(
                        "OK    a: is the leader\n",
                        "OK    b, clock: differs from this machine's clock by 200 ms\n");
    }

    private static ClusterView viewWith(String json, Member member) {
        return ClusterViews.view(
                "a", Objects.requireNonNull(SettingsAsWritten.of(json).config()), null, member);
    }

    @Test
    void anUnsupportedSettingIsAFailure() {
        new MemberChecks(diagnosis)
                .times(
                        viewWith(
                                "{\"synchronous_cross_site\":\"local_only\"}",
                                VIEW.members().getFirst()));
        assertThat(diagnosis.text())
                .contains("FAIL  dynamic configuration: synchronous_cross_site")
                .doesNotContain("WARN  dynamic configuration");
    }

    @ParameterizedTest
    @CsvSource({
        ", 4.1.4, false, 1",
        ", 3.3.2, false, 1",
        ", 4.2.0, false, 0",
        ", 4.10.0, false, 0",
        "id, 4.1.0, true, 1",
        "id, 4.1.0, false, 0"
    })
    void aMemberThatIgnoresTheSettingsByRoleIsAFailure(
            @Nullable String identity, String version, boolean isEarlier, int failures) {
        Member member = VIEW.members().getFirst().withIdentity(identity).withVersion(version);
        RoleSettingsCheck.report(diagnosis, viewWith("{}", member), _ -> isEarlier);
        RoleSettingsCheck.report(
                diagnosis,
                viewWith("{\"postgresql\":{\"pg_hba_primary\":[\"x\"]}}", member),
                _ -> isEarlier);
        assertThat(diagnosis.count(Diagnosis.Grade.FAIL)).isEqualTo(failures);
    }

    @Test
    void whatIsStoredAndNotUsedAsItIsWrittenHasALineEach() throws Exception {
        ClusterConfig config =
                SettingsAsWritten.of("{\"ttl\":\"abc\",\"synchronus_mode\":true}").config();
        new MemberChecks(diagnosis)
                .times(
                        ClusterViews.view(
                                "a", Objects.requireNonNull(config), null, VIEW.members().get(0)));
        assertThat(diagnosis.text())
                .contains(
                        "WARN  dynamic configuration: ttl is \"abc\", expected a number of seconds",
                        "WARN  dynamic configuration: synchronus_mode: unknown key, ignored; nearest"
                                + " known key: synchronous_mode");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "'guard': {'mode': 'required', 'state': 'unavailable', 'reason': 'r'}|FAIL  b, guard",
                "'guard': {'mode': 'automatic', 'state': 'unavailable'}|WARN  b, guard",
                "'watchdog': {'mode': 'automatic', 'state': 'unavailable', 'reason': 'r'}|"
                        + "WARN  b, watchdog: unavailable: r; a primary on this member runs without this fencing layer; load",
                "'watchdog': {'mode': 'automatic', 'state': 'fired'}|FAIL  b, watchdog",
                "'storage': {'trouble': 'no room'}|FAIL  b, storage: no room; free disk space",
                "'storage': {'free_bytes': 10, 'total_bytes': 100}|WARN  b, data",
                "'storage': {'wal_free_bytes': 4, 'wal_total_bytes': 100}|FAIL  b, WAL",
                "'slots': [{'name': 's', 'lost': true}]|FAIL  b, slot s",
                "'slots': [{'name': 's', 'active': false, 'retained_bytes': 999000000}]|"
                        + "WARN  b, slot s: inactive, retains 952 MiB of WAL; make its consumer",
                "'slots': [{'name': 's', 'retained_bytes': 999000000}],"
                        + "'storage': {'wal_free_bytes': 900000000}|FAIL  b, slot s",
            },
            quoteCharacter = '`')
    void whatAMemberLacksIsALineWithWhatToDo(String tamada, String line) throws Exception {
        assertThat(checked(said(tamada))).contains(line);
        assertThat(diagnosis.findings())
                .filteredOn(finding -> finding.grade() != Diagnosis.Grade.OK)
                .allMatch(finding -> !finding.hint().isEmpty());
    }

    @Test
    void membersThatAreSilentDisagreeOrHaveAnotherTimeAreNamed() throws Exception {
        MemberChecks.MemberReport other =
                new MemberChecks.MemberReport(
                        json("{'state': 'stopped'}"),
                        json("{'leader': 'b', 'why_not': 'x', 'time': '2026-03-01T12:00:40Z'}"),
                        "",
                        NOW);
        new MemberChecks(diagnosis).leader(VIEW, Map.of("a", said(""), "b", other));
        assertThat(checked(other))
                .contains(
                        "FAIL  leader: b reports b as the leader, but the leader in etcd is a",
                        "WARN  successor: no standby is known",
                        "FAIL  b: the state of PostgreSQL is stopped; run tamada events b",
                        "FAIL  b, clock: differs from this machine's clock by 40000 ms");
        assertThat(checked(new MemberChecks.MemberReport(null, null, "refused", NOW)))
                .contains(
                        "FAIL  b: its REST API does not answer: refused; check that its agent is running");
        new MemberChecks(diagnosis).leader(ClusterViews.view(null), Map.of());
        assertThat(diagnosis.text()).contains("FAIL  leader: the cluster has no leader");
    }

    @Test
    void aPinnedLockIsNoProofOfARunningAgent() {
        var pinned = new LeaderKey(new MemberName("a"), 1, 1, 0);

        new MemberChecks(diagnosis).leader(ClusterViews.view(null).withLeader(pinned), Map.of());

        assertThat(diagnosis.text())
                .contains("FAIL  leader: a has the leader lock, but its agent is not running")
                .doesNotContain("agree");
    }

    @Test
    void aPatroniThatStreamsIsASuccessorThoughItDoesNotSaySo() throws Exception {
        MemberChecks.MemberReport patroni =
                new MemberChecks.MemberReport(json("{'state': 'running'}"), null, "", NOW);
        new MemberChecks(diagnosis).leader(VIEW, Map.of("a", said(""), "b", patroni));
        assertThat(diagnosis.text()).doesNotContain("successor");
    }

    @Test
    void whereOnlyOneMemberMayLeadItIsNamedWithWhatToType() {
        ClusterConfig config = SettingsAsWritten.of("{\"synchronous_mode\":true}").config();
        new MemberChecks(diagnosis)
                .leader(
                        ClusterViews.vacant(
                                Objects.requireNonNull(config),
                                SyncState.leaderOnly(new MemberName("a"))),
                        Map.of());
        assertThat(diagnosis.text())
                .contains(
                        "FAIL  leader: the cluster has no leader, and only a is known to have every acknowledged"
                                + " commit; start that member, or accept the loss of the commits that another member lacks:"
                                + " tamada failover --candidate NAME");
    }

    @ParameterizedTest
    @CsvSource({"1, 4f, tamada operation show 4f", "9, , repeat tamada restore --in-place"})
    void duringARestoreNoFailoverIsRecommended(
            int timeline, @Nullable String stoppedBy, String advice) {
        ClusterConfig config = SettingsAsWritten.of("{\"synchronous_mode\":true}").config();
        new MemberChecks(diagnosis)
                .leader(
                        ClusterViews.vacant(
                                        Objects.requireNonNull(config),
                                        SyncState.leaderOnly(new MemberName("a")))
                                .withRestore(
                                        new RestoreBarrier(
                                                null, new Timeline(timeline), stoppedBy, 1)),
                        Map.of());
        assertThat(diagnosis.text()).contains("FAIL  leader", advice).doesNotContain("failover");
    }

    @Test
    void aWatchdogThatNobodyHasIsNoWarningWhereTheGuardStands() throws Exception {
        checked(
                said(
                        "'guard': {'mode': 'automatic', 'state': 'armed'},"
                                + "'watchdog': {'mode': 'automatic', 'state': 'unavailable',"
                                + " 'reason': '/dev/watchdog does not exist'}"));
        assertThat(diagnosis.findings()).allMatch(finding -> finding.grade() == Diagnosis.Grade.OK);
        assertThat(diagnosis.text()).contains("OK    b, watchdog: unavailable: /dev/watchdog");
    }

    @Test
    void aRestartThatIsPendingIsToldWithTheCommand() throws Exception {
        MemberChecks.MemberReport waits =
                new MemberChecks.MemberReport(
                        json("{'state': 'running', 'pending_restart': true}"), null, "", NOW);
        assertThat(checked(waits)).contains("tamada restart --member b\n");
    }

    private static LeaderTerm led(String leader, long epoch, String from, @Nullable String until) {
        return new LeaderTerm(
                new MemberName(leader),
                epoch,
                2,
                new LeaderTerm.Transition(from, "E710", "taking the lease", ""),
                until == null
                        ? null
                        : new LeaderTerm.Transition(until, "F820", "another leads", ""));
    }

    @Test
    void aMemberThatIsGoneIsNamedByWhatIsLeftOfIt() {
        MemberChecks checks = new MemberChecks(diagnosis);
        ClusterStatus status =
                new ClusterStatus(Lsn.ZERO, new TreeMap<>(), List.of("a", "b", "e_1"));
        checks.absent(
                ClusterViews.view(
                        "a",
                        status,
                        ClusterViews.member("a", MemberRole.PRIMARY),
                        ClusterViews.member("b", MemberRole.REPLICA)),
                List.of(
                        led("old", 1, "2026-01-01T12:00:00Z", "2026-01-02T12:00:00Z"),
                        led("c", 2, "2026-02-28T12:00:00Z", "2026-02-28T13:00:00Z"),
                        led("d", 3, "2026-02-28T13:00:00Z", null),
                        led("a", 4, "2026-02-28T14:00:00Z", null)),
                null,
                NOW);
        assertThat(diagnosis.text())
                .contains(
                        "WARN  c: its agent is stopped or cannot reach etcd (it is a former leader)",
                        "WARN  d: its agent is stopped or cannot reach etcd (it is a former leader)",
                        "WARN  e_1: its agent is stopped or cannot reach etcd (the leader retains its replication slot)");
        assertThat(diagnosis.findings()).hasSize(3);
    }

    @Test
    void rolesThatLackWhatTheyAreForAreNamed() {
        NodeChecks checks = new NodeChecks(diagnosis);
        checks.rights("gone", "rewind", null);
        checks.rights("locked", "superuser", Arrays.asList(false, true, true, true));
        checks.rights("weak", "superuser", Arrays.asList(true, false, true, true));
        checks.rights("copies", "replication", Arrays.asList(true, false, false, true));
        checks.rights("rewinds", "rewind", Arrays.asList(true, false, true, null));
        assertThat(diagnosis.count(Diagnosis.Grade.FAIL)).isEqualTo(5);
        checks.rights("good", "rewind", Arrays.asList(true, false, false, true));
        checks.rights("good", "replication", Arrays.asList(true, false, true, false));
        assertThat(diagnosis.count(Diagnosis.Grade.FAIL)).isEqualTo(5);
    }

    @Test
    void writesThatDoNotGoToTheLeaderAreAFailure() {
        String statistics =
                """
                # pxname,svname,status,addr
                primary,FRONTEND,OPEN,
                primary,m1,UP,10.0.0.1:5432
                primary,m2,DOWN,10.0.0.2:5432
                primary,BACKEND,UP,
                replicas,m2,UP,10.0.0.2:5432
                """;
        ProxyChecks.statistics(diagnosis, statistics, "10.0.0.1:5432");
        assertThat(diagnosis.count(Diagnosis.Grade.FAIL)).isZero();
        ProxyChecks.statistics(diagnosis, statistics, "10.0.0.2:5432");
        ProxyChecks.statistics(diagnosis, statistics, null);
        ProxyChecks.statistics(diagnosis, "Unknown command", "10.0.0.2:5432");
        assertThat(diagnosis.count(Diagnosis.Grade.FAIL)).isEqualTo(3);
        assertThat(diagnosis.text())
                .contains("writes go to 10.0.0.1:5432, but the leader is 10.0.0.2:5432");
    }

    @Test
    void aCertificateThatCannotBeReadIsAFailure(@TempDir Path directory) throws Exception {
        Path file = Files.writeString(directory.resolve("c.pem"), "no certificate");
        new NodeChecks(diagnosis).certificate("restapi.certfile", file, NOW);
        assertThat(diagnosis.text()).startsWith("FAIL  restapi.certfile: ");
    }

    @ParameterizedTest
    @CsvSource({"0, OK", "3, OK", "8, WARN", "9, FAIL", "11, FAIL"})
    void aCertificateForDaysIsRenewedInItsLastDaysAndIsNoReasonForAlarmBefore(
            int day, String grade, @TempDir Path directory) throws Exception {
        NodeCertificates node =
                new NodeCertificates(
                        directory, new ClusterSecret("for the tests of doctor", "demo"), () -> NOW);
        assertThat(node.renew(List.of("10.0.0.1"))).isTrue();
        new NodeChecks(diagnosis)
                .certificate("etcd3.cert", node.identity(), NOW.plus(Duration.ofDays(day)));
        assertThat(diagnosis.text())
                .startsWith(grade)
                .contains(
                        grade.equals("OK")
                                ? "the agent renews it automatically"
                                : "should have renewed it");
        assertThat(
                        NodeCertificates.isIssuedByNode(
                                PemFiles.certificates(node.caCertificate()).iterator().next()))
                .isFalse();
    }

    @ParameterizedTest
    @CsvSource({
        "1, 1, true, WARN, run three nodes",
        "2, 2, true, WARN, run three nodes",
        "3, 2, true, WARN, start the unreachable etcd members",
        "3, 3, true, OK, the failure of one is tolerated",
        "5, 4, true, OK, the failure of one is tolerated",
        "1, 1, false, WARN, run three etcd members"
    })
    void anEtcdThatOneMoreDeathWouldSilenceIsAWarning(
            int voters, int answering, boolean ofNodes, String grade, String words) {
        new NodeChecks(diagnosis)
                .votes(new EtcdVotes(voters, answering, ofNodes, List.of(), List.of(), false));
        assertThat(diagnosis.text()).startsWith(grade).contains(words);
    }

    @Test
    void anUnreachableNodeIsNamedWithTheCommandThatRemovesIt() {
        new NodeChecks(diagnosis)
                .votes(new EtcdVotes(3, 2, true, List.of("db2"), List.of(), false));
        assertThat(diagnosis.text()).contains("tamada node remove db2");
    }

    @Test
    void noRemovalIsAdvisedIfFewerMembersRespondThanHaveJustFormedAQuorum() {
        new NodeChecks(diagnosis)
                .votes(new EtcdVotes(3, 1, true, List.of("db1", "db2"), List.of(), false));
        assertThat(diagnosis.text())
                .contains("1 of 3 voting etcd members are reachable", "do not remove a node")
                .doesNotContain("tamada node remove", "if one more fails");
    }

    @Test
    void aReplacedNodeIsNotToBeStarted() {
        new NodeChecks(diagnosis)
                .votes(new EtcdVotes(3, 2, true, List.of("db2"), List.of("db2"), false));
        assertThat(diagnosis.text())
                .contains("keep its replacement, run: tamada node remove db2")
                .doesNotContain("start it");
    }

    @Test
    void twoNodesAreToldWhatLosingThePrimaryRequires() {
        new NodeChecks(diagnosis).votes(new EtcdVotes(1, 1, true, List.of(), List.of(), true));
        assertThat(diagnosis.text()).startsWith("WARN").contains("tamada node recover-etcd");
    }

    @ParameterizedTest
    @CsvSource({
        ", it became the leader at 2026-02-28T13:00:00Z and did not record a step-down",
        "2026-02-28T14:00:00Z, it was the leader until 2026-02-28T14:00:00Z"
    })
    void theEndOfTheNewestTermIsReportedForAnAbsentLeader(@Nullable String until, String text) {
        new MemberChecks(diagnosis)
                .absent(
                        ClusterViews.view(null, ClusterViews.member("b", MemberRole.REPLICA)),
                        List.of(led("d", 3, "2026-02-28T13:00:00Z", until)),
                        null,
                        NOW);
        assertThat(diagnosis.text()).startsWith("WARN  d: ").contains(text);
    }
}
