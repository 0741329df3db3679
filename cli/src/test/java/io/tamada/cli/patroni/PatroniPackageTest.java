package io.tamada.cli.patroni;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tamada.cli.patroni.SwitchPause.PauseHolder;
import io.tamada.command.ClusterViews;
import io.tamada.command.DcsOptions.CommandException;
import io.tamada.core.cluster.ClusterConfig;
import io.tamada.core.cluster.ClusterView;
import io.tamada.core.cluster.PauseNote;
import io.tamada.core.member.Member;
import io.tamada.core.member.MemberRole;
import io.tamada.core.member.MemberState;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PatroniPackageTest {

    private static final Member PATRONI =
            ClusterViews.member("a", MemberRole.PRIMARY).withVersion("4.0.7");
    private static final Member TAMADA = PATRONI.withIdentity("an installation");

    private static String shown(String unit, String state, String command) {
        return "ExecStart={ path=x ; argv[]=%s ; ignore_errors=no ; pid=0 }\nId=%s.service\nActiveState=%s\n\n"
                .formatted(command, unit, state);
    }

    private static PatroniUnit unit(String command) {
        return PatroniUnit.parse(shown("patroni", "active", command))
                .getFirst()
                .with(Map.of("PATRONI_CONFIG_LOCATION", "/etc/patroni/a $1.yml"));
    }

    @Test
    void findsUnitsByTheirNameOrByTheirProgram() {
        String packaged = shown("patroni", "failed", "/usr/bin/patroni /etc/patroni/config.yml");
        List<PatroniUnit> units =
                PatroniUnit.parse(
                        packaged
                                + shown("patroni-exporter", "active", "/usr/bin/patroni_exporter")
                                + shown("patroni@17-main", "reloading", "/usr/bin/patroni /a.yml")
                                + shown("database", "active", "/usr/local/bin/patroni /b.yml")
                                + "Id=patroni@gone.service\nActiveState=inactive\n\n"
                                + packaged);

        assertThat(units)
                .extracting(unit -> unit.name() + " " + unit.isRunning())
                .containsExactly("patroni false", "patroni@17-main true", "database true");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "/usr/bin/patroni /etc/patroni/a $1.yml",
                "/bin/patroni ${PATRONI_CONFIG_LOCATION}",
                "/usr/local/bin/patroni $PATRONI_CONFIG_LOCATION"
            })
    void findsTheFileOfAUnit(String command) throws CommandException {
        assertThat(unit(command).file()).isEqualTo(Path.of("/etc/patroni/a $1.yml"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "/opt/venv/bin/patroni /etc/patroni.yml",
                "/bin/sh -c PATRONI_SUPERUSER_PASSWORD=hidden patroni /etc/patroni.yml",
                "/usr/bin/patroni ${UNSET}",
                "/usr/bin/patroni"
            })
    void refusesAUnitThatWouldKeepItsProgramOrHasNoFile(String command) {
        assertThatThrownBy(() -> unit(command).file())
                .hasMessageContaining("patroni.service: ExecStart: found another program")
                .hasMessageNotContaining("hidden");
    }

    @Test
    void refusesAMemberThatTheAgentWouldNotFindOrUnderstand() {
        ClusterView view = ClusterViews.view("a", PATRONI).withConfig(ClusterConfig.DEFAULTS);

        assertThat(ReplacementCheck.whyNot(view, "a")).isNull();
        assertThat(
                        ReplacementCheck.whyNot(
                                view.withConfig(
                                        ClusterConfig.DEFAULTS.withJson(
                                                "{\"synchronous_cross_site\": \"local_only\"}")),
                                "a"))
                .contains("synchronous_cross_site");
        assertThat(ReplacementCheck.whyNot(ClusterView.EMPTY, "a")).contains("section etcd3");
        assertThat(
                        ReplacementCheck.whyNot(
                                view.withMembers(List.of(PATRONI.withVersion("2.1.7"))), "a"))
                .isEqualTo("found Patroni 2.1.7 on a, expected 3.0 or later");
    }

    @Test
    void namesWhatReplacesPatronisHelperPrograms() {
        assertThat(ReplacementCheck.helperNotices("command=wal-g")).isEmpty();
        assertThat(ReplacementCheck.helperNotices("/usr/bin/patroni_barman patroni_wale_restore"))
                .satisfiesExactly(
                        notice -> assertThat(notice).contains("barman recover"),
                        notice -> assertThat(notice).contains("wal-g backup-fetch"));
    }

    private static PauseHolder holder(@Nullable String reason) {
        return holder(reason, "\"on\"");
    }

    private static PauseHolder holder(@Nullable String reason, String value) {
        return SwitchPause.holder(
                ClusterConfig.DEFAULTS
                        .with()
                        .pause(true)
                        .pauseNote(new PauseNote(reason, null))
                        .json("{\"pause\": " + value + "}")
                        .build(),
                "db1");
    }

    @Test
    void theReasonOfAPauseTellsWhoMayEndIt() {
        assertThat(SwitchPause.holder(ClusterConfig.DEFAULTS, "db1")).isEqualTo(PauseHolder.NOBODY);
        assertThat(holder("tamada-patroni replaces the program of db1", "true"))
                .isEqualTo(PauseHolder.OPERATOR);
        assertThat(holder(null)).isEqualTo(PauseHolder.OPERATOR);
        assertThat(holder("kernel upgrade")).isEqualTo(PauseHolder.OPERATOR);
        assertThat(holder("tamada-patroni replaces the program of db1"))
                .isEqualTo(PauseHolder.THIS_MEMBER);
        assertThat(holder("tamada-patroni replaces the program of db10"))
                .isEqualTo(PauseHolder.ANOTHER_MEMBER);
    }

    @Test
    void thePauseLastsUntilTheNewProgramHasTheServerAndTheLock() {
        ClusterView before = ClusterViews.view("a", PATRONI);

        assertThat(ProgramSwitch.hasTakenOver(before, ClusterViews.view("a", TAMADA), "a", true))
                .isTrue();
        assertThat(
                        List.of(
                                before,
                                ClusterViews.view("a"),
                                ClusterViews.view(null, TAMADA),
                                ClusterViews.view("a", TAMADA.withState(MemberState.STOPPED))))
                .noneMatch(now -> ProgramSwitch.hasTakenOver(before, now, "a", true));
    }
}
