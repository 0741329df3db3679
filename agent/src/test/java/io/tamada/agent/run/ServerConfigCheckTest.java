package io.tamada.agent.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.config.AgentSettings;
import io.tamada.config.SettingsReader;
import io.tamada.config.SettingsResult;
import io.tamada.core.cluster.ClusterConfig.PostgresSection;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ServerConfigCheckTest {

    private static final String WORK_MEM = "{\"postgresql\":{\"parameters\":{\"work_mem\":\"x\"}}}";

    @TempDir Path root;

    private ServerConfigCheck check(Map<String, String> refused) throws Exception {
        Path file = root.resolve("a.yml");
        Files.writeString(
                file,
                """
                scope: a
                name: b
                restapi: {listen: '127.0.0.1:8008', connect_address: '127.0.0.1:8008'}
                etcd3: {hosts: '127.0.0.1:2379'}
                postgresql:
                  listen: 127.0.0.1:5432
                  connect_address: 127.0.0.1:5432
                  data_dir: data
                  authentication: {replication: {username: r}}
                """);
        AgentSettings settings =
                ((SettingsResult.Loaded) SettingsReader.read(file, Map.of())).settings();
        return new ServerConfigCheck(
                () -> settings,
                new ServerConfigCheck.CheckedServer() {
                    @Override
                    public SortedMap<String, String> refused(PostgresSection wanted) {
                        return new TreeMap<>(refused);
                    }

                    @Override
                    public List<String> tooLittle(PostgresSection wanted) {
                        return List.of();
                    }

                    @Override
                    public List<String> whyNoStart(PostgresSection wanted) {
                        List<String> reasons = new ArrayList<>(List.of("of this member's file"));
                        if (wanted.parameters().containsKey("ssl")) {
                            reasons.add("no certificate");
                        }
                        if (wanted.hba().contains("typo")) {
                            reasons.add("postgresql.pg_hba: line 1: invalid");
                        }
                        return reasons;
                    }
                });
    }

    @Test
    void aValueThatTheServerRefusesIsAMistakeWithItsReason() throws Exception {
        assertThat(check(Map.of("work_mem", "invalid value")).errors(WORK_MEM))
                .containsExactly(
                        "postgresql.parameters.work_mem: PostgreSQL would not start with it:"
                                + " invalid value");
    }

    @ParameterizedTest
    @ValueSource(strings = {"primary", "replica", "standby_leader"})
    void theSettingsOfEveryRoleAreChecked(String role) throws Exception {
        String json =
                """
                {"postgresql": {"pg_hba_%1$s": ["typo"], "parameters_%1$s": {"work_mem": "x"}}}\
                """
                        .formatted(role);
        assertThat(check(Map.of("work_mem", "invalid value")).errors(json))
                .containsExactly(
                        "postgresql.parameters_%s.work_mem: PostgreSQL would not start with it: invalid value"
                                .formatted(role),
                        "postgresql.pg_hba_%s: line 1: invalid".formatted(role));
    }

    @Test
    void anUnsupportedSettingIsRefusedOnlyByTheChangeThatAddsIt() throws Exception {
        String stored = "{\"synchronous_cross_site\":\"local_only\"}";
        assertThat(check(Map.of()).newErrors("{}", stored)).hasSize(1);
        assertThat(check(Map.of()).newErrors(stored, stored.replace("}", ",\"pause\":true}")))
                .isEmpty();
    }

    @Test
    void aNameThatThisServerDoesNotKnowIsNoMistake() throws Exception {
        assertThat(
                        check(Map.of("work_mem", "unrecognized configuration parameter"))
                                .errors(WORK_MEM))
                .isEmpty();
    }

    @Test
    void onlyTheChangeThatAddsAnIneffectiveValueIsWarned() throws Exception {
        ServerConfigCheck check = check(Map.of("work_mem", "unrecognized configuration parameter"));
        String shortTtl = "{\"ttl\":20}";

        assertThat(check.newWarnings("{}", WORK_MEM))
                .singleElement()
                .asString()
                .endsWith("the parameter is ignored on this member");
        assertThat(check.newWarnings("{}", shortTtl))
                .singleElement()
                .asString()
                .startsWith("ttl 20 s is less than");
        assertThat(check.newWarnings(WORK_MEM, WORK_MEM)).isEmpty();
        assertThat(check.newWarnings(shortTtl, shortTtl)).isEmpty();
    }

    @Test
    void whatOnlyThisMembersFileSaysIsNotHeldAgainstTheCluster() throws Exception {
        assertThat(check(Map.of("work_mem", "invalid value")).errors("{\"ttl\":30}")).isEmpty();
    }

    @Test
    void whatAStartWouldFailOnIsAMistakeUnlessItIsThisMembersAlone() throws Exception {
        assertThat(check(Map.of()).errors("{\"postgresql\":{\"parameters\":{\"ssl\":true}}}"))
                .containsExactly("no certificate");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "max_connections|many|an integer of at least 25",
                "max_connections|10|an integer of at least 25",
                "max_wal_senders|ten|an integer of at least 3",
                "wal_level|replicaa|replica or logical",
                "wal_level|minimal|replica or logical",
                "track_commit_timestamp|maybe|on or off"
            })
    void aValueThatEveryMemberWouldPassOverIsAMistake(String name, String value, String expected)
            throws Exception {
        assertThat(
                        check(Map.of())
                                .errors(
                                        "{\"postgresql\":{\"parameters\":{\"%s\":\"%s\"}}}"
                                                .formatted(name, value)))
                .containsExactly(
                        "postgresql.parameters.%s is '%s', expected %s"
                                .formatted(name, value, expected));
    }

    @Test
    void theDelayOfAStandbyClusterIsTriedToo() throws Exception {
        String before = "{\"standby_cluster\":{\"host\":\"a\"}}";
        String after =
                "{\"standby_cluster\":{\"host\":\"a\",\"recovery_min_apply_delay\":\"soon\"}}";
        assertThat(
                        check(Map.of("recovery_min_apply_delay", "invalid value"))
                                .newErrors(before, after))
                .containsExactly(
                        "standby_cluster.recovery_min_apply_delay: PostgreSQL would not start with"
                                + " it: invalid value");
    }

    @Test
    void aMistypedKeyNamesTheNearestOne() throws Exception {
        assertThat(
                        check(Map.of())
                                .newUnknownKeys(
                                        "{}", "{\"postgresql\":{\"paramters\":{\"jit\":1}}}"))
                .containsExactly(
                        "postgresql.paramters: unknown key; nearest known key:"
                                + " postgresql.parameters");
    }

    @Test
    void aKeyThatNobodyKnowsIsNotRefused() throws Exception {
        assertThat(check(Map.of()).errors("{\"synchronus_mode\":true}")).isEmpty();
    }

    @Test
    void timesThatDoNotFitAreNotRefused() throws Exception {
        assertThat(check(Map.of()).errors("{\"ttl\":20,\"loop_wait\":10,\"retry_timeout\":10}"))
                .isEmpty();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "{\"ttl\":\"abc\"}|ttl is \"abc\", expected a number of seconds above zero",
                "{\"ttl\":0}|ttl is 0, expected a number of seconds above zero",
                "{\"loop_wait\":[]}|loop_wait is [], expected a number of seconds above zero",
                "{\"pause\":\"maybe\"}|pause is \"maybe\", expected true or false",
                "{\"synchronous_mode\":\"all\"}"
                        + "|synchronous_mode is \"all\", expected on, off or quorum",
                "{\"maximum_lag_on_failover\":\"1 Megabyte\"}"
                        + "|maximum_lag_on_failover is \"1 Megabyte\", expected a number of bytes",
                "{\"postgresql\":[]}|postgresql is [], expected an object",
                "{\"postgresql\":{\"use_slots\":7}}"
                        + "|postgresql.use_slots is 7, expected true or false",
                "{\"standby_cluster\":{\"host\":\"a\",\"port\":70000}}"
                        + "|standby_cluster.port is 70000, expected a port",
                "{\"standby_cluster\":{\"hots\":\"a\"}}"
                        + "|standby_cluster is {\"hots\":\"a\"}, expected an object with host, port"
                        + " or restore_command",
                "{\"slots\":{\"a b\":{\"type\":\"physical\"}}}"
                        + "|slots.a b is {\"type\":\"physical\"}, expected a name of up to 63"
                        + " lowercase letters, digits and underscores",
            })
    void aSettingThatWouldNotBeUsedAsItIsWrittenIsAMistake(String json, String error)
            throws Exception {
        assertThat(check(Map.of()).errors(json)).containsExactly(error);
    }

    @Test
    void whatWasWrongBeforeStandsInNobodysWay() throws Exception {
        assertThat(
                        check(Map.of("work_mem", "invalid value"))
                                .newErrors(
                                        "{\"ttl\":\"abc\","
                                                + "\"postgresql\":{\"parameters\":{\"work_mem\":1}}}",
                                        "{\"ttl\":\"abc\",\"pause\":\"x\","
                                                + "\"postgresql\":{\"parameters\":{\"work_mem\":1}}}"))
                .containsExactly("pause is \"x\", expected true or false");
    }
}
