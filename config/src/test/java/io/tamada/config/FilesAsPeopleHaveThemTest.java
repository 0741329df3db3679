package io.tamada.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/// What people write by mistake, save with their editors, or have from other tools: one change
/// each against a file that is right.
class FilesAsPeopleHaveThemTest {

    private static final String GOOD =
            """
            scope: demo
            name: node1
            restapi:
              listen: 10.0.0.1:8008
            etcd3:
              hosts: 10.0.0.1:2379
            bootstrap:
              dcs:
                ttl: 30
                postgresql:
                  use_pg_rewind: true
            postgresql:
              listen: 10.0.0.1:5432
              data_dir: /data/demo
              authentication:
                superuser: {username: postgres, password: good}
                replication: {username: replicator, password: good}
              parameters:
                work_mem: 8MB
            """;

    private static final String LOGIN = "superuser: {username: postgres, password: good}";
    private static final String PASSWORD = "postgresql.authentication.superuser.password";

    private static String with(String old, String changed) {
        assertThat(GOOD).contains(old);
        return GOOD.replace(old, changed);
    }

    /// Line, key and what was found; what was expected is left to each message.
    private static Stream<Arguments> mistakes() {
        return Stream.of(
                // A secret is never shown, wherever it has ended up.
                arguments(LOGIN, "superuser: postgres:s3cret", "16: .*superuser: found text"),
                arguments(LOGIN, "superuser: [postgres, s3cret]", "16: .*: found a list"),
                arguments(
                        LOGIN,
                        "superuser:\n      username = postgres\n      password = s3cret",
                        "16: .*superuser: found text"),
                arguments(
                        "hosts: 10.0.0.1:2379",
                        "hosts: http://root:s3cret@10.0.0.1:2379",
                        "6: etcd3.hosts: found text, .*without http"),
                arguments(
                        "listen: 10.0.0.1:8008",
                        "listen: 10.0.0.1:8008\n  authentication: admin:s3cret",
                        "5: restapi.authentication: found text"),
                arguments(
                        "password: good}\n    repl",
                        "password:s3cret}\n    repl",
                        "16: .*found 'password' without a colon and a space"),
                // What YAML takes for something else.
                arguments(
                        LOGIN,
                        login("!s3cret"),
                        "18: " + PASSWORD + ": .* begins with !, a special"),
                arguments(
                        LOGIN,
                        login("!vault |\n        s3cret"),
                        "18: .*: found an unsupported YAML tag"),
                arguments(LOGIN, login("*s3cret"), "18: .* begins with \\*, a special character"),
                arguments(LOGIN, login("%s3cret"), "18: .* begins with %, a special character"),
                arguments(LOGIN, login("@s3cret"), "18: .* begins with @, a special character"),
                arguments(LOGIN, login("`s3cret"), "18: .* begins with `, a special character"),
                arguments(LOGIN, login("'s3'cret'"), "18: .* after a closing quotation mark"),
                arguments(LOGIN, login("'s3cret"), "18: .* an unclosed quotation mark"),
                arguments(LOGIN, login("\"s3\\cret\""), "18: .* in double quotes"),
                arguments(LOGIN, login("a: s3cret"), "18: .*a second colon"),
                arguments("listen: 10.0.0.1:5432", "listen: *:5432", "13: .* begins with \\*"),
                arguments("work_mem: 8MB", "log_line_prefix: %m [%p]", "19: .* begins with %"),
                arguments("    ttl: 30", "    ttl:\u00A030", "9: found a no-break space"),
                arguments("    ttl: 30", "\t ttl: 30", "9: found a tab"),
                arguments(
                        "    ttl: 30", "    ttl:30", "9: found a line without a colon followed by"),
                arguments("name: node1", "name: {node1", "2: found a \\{"),
                arguments(
                        "  data_dir:",
                        "    data_dir:",
                        "14: found a line whose indentation does not match"),
                arguments(LOGIN, login("{{ s3cret }}"), "18: found a template placeholder"),
                // Another name would be another cluster, another path other data.
                arguments("scope: demo", "scope: 'demo '", "1: scope: found 'demo '"),
                arguments("scope: demo", "scope: \"demo\\r\"", "1: scope: found 'demo\\\\r'"),
                arguments("name: node1", "name: “node1”", "2: name: found '“node1”'"),
                arguments("/data/demo", "'/data/demo '", "14: postgresql.data_dir: found"),
                // Addresses that a server cannot listen on.
                arguments(
                        "10.0.0.1:5432",
                        "'10.0.0.1:5432,[::1]:5432'",
                        "13: .*one port, at the end"),
                arguments("hosts: 10.0.0.1:2379", "hosts: ','", "6: etcd3.hosts: found ','"));
    }

    private static String login(String password) {
        return "superuser:\n      username: postgres\n      password: " + password;
    }

    @ParameterizedTest
    @MethodSource("mistakes")
    void aMistakeIsNamedWhereItIsInOneLine(String old, String changed, String expected) {
        List<String> errors = SettingsText.errors(with(old, changed));

        assertThat(errors)
                .singleElement()
                .asString()
                .matches("CONFIG.yml:" + expected + ".*")
                .contains(", expected ")
                .doesNotContain("s3cret");
    }

    private static Stream<Arguments> forms() {
        return Stream.of(
                form("ttl: 30", "ttl: 1m", dynamic("ttl"), "1m"),
                form("ttl: 30", "ttl: 30.0", dynamic("ttl"), "30.0"),
                form(
                        "ttl: 30",
                        "maximum_lag_on_failover: 1.048576e+06",
                        dynamic("maximum_lag_on_failover"),
                        "1048576.0"),
                form("ttl: 30", "synchronous_mode: 'true'", dynamic("synchronous_mode"), "true"),
                form("name: node1\n", "", FilesAsPeopleHaveThemTest::name, "node2"),
                form(
                        "hosts: 10.0.0.1:2379",
                        "host: 10.0.0.1\n  port: 24379",
                        FilesAsPeopleHaveThemTest::hosts,
                        "[10.0.0.1:24379]"),
                form(
                        "hosts: 10.0.0.1:2379",
                        "hosts: [10.0.0.1, '10.0.0.2:1']\n  port: 24379",
                        FilesAsPeopleHaveThemTest::hosts,
                        "[10.0.0.1:24379, 10.0.0.2:1]"),
                form(
                        "hosts: 10.0.0.1:2379",
                        "hosts: 10.0.0.1:2379, 10.0.0.2,",
                        FilesAsPeopleHaveThemTest::hosts,
                        "[10.0.0.1:2379, 10.0.0.2:2379]"),
                form(LOGIN, login("!!str 0123"), FilesAsPeopleHaveThemTest::password, "0123"),
                form(
                        LOGIN,
                        login("|\n        s3cret"),
                        FilesAsPeopleHaveThemTest::password,
                        "s3cret"),
                form(LOGIN, login("'!s3cret'"), FilesAsPeopleHaveThemTest::password, "!s3cret"));
    }

    private static Function<AgentSettings, Object> dynamic(String key) {
        return settings -> String.valueOf(settings.bootstrap().dynamic().get(key));
    }

    private static Object name(AgentSettings settings) {
        return settings.name().value();
    }

    private static Object hosts(AgentSettings settings) {
        return settings.etcd3().hosts().toString();
    }

    private static Object password(AgentSettings settings) {
        Secret password = settings.postgresql().superuser().password();
        return password == null ? "none" : password.reveal();
    }

    private static Arguments form(
            String old, String changed, Function<AgentSettings, Object> read, String expected) {
        return arguments(old, changed, read, expected);
    }

    @ParameterizedTest
    @MethodSource("forms")
    void whatPatroniTakesIsTaken(
            String old, String changed, Function<AgentSettings, Object> read, String expected) {
        String yaml = with(old, changed) + "  name: node2\n";

        assertThat(SettingsText.errors(yaml)).isEmpty();
        assertThat(read.apply(SettingsText.loaded(yaml))).isEqualTo(expected);
    }

    @Test
    void usersMayStandWhereOlderPatronisHaveThem() {
        String older =
                with(
                        """
                          authentication:
                            superuser: {username: postgres, password: good}
                            replication: {username: replicator, password: good}
                        """,
                        """
                          superuser: {username: root, password: good}
                          replication: {username: copier, password: good, network: 10.0.0.0/8}
                          pg_rewind: {username: postgres, password: good}
                        """);

        assertThat(SettingsText.warnings(older)).isEmpty();
        PostgresqlSettings server = SettingsText.loaded(older).postgresql();
        assertThat(server.superuser().username()).isEqualTo("root");
        assertThat(server.replication().username()).isEqualTo("copier");
        assertThat(server.overrides().usePgRewind()).isTrue();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    bootstrap: {dsc: {ttl: 20}} | bootstrap.dsc: .*: bootstrap.dcs
                    bootstrap: {postgresql: {}} | bootstrap.postgresql: .*: bootstrap.dcs.postgresql
                    bootstrap: {admin: {password: x}} | bootstrap.admin: .* under bootstrap.users.admin
                    bootstrap: {post_bootsrap: x} | .*: bootstrap.post_bootstrap
                    ttl: 20 | ttl: .*: bootstrap.dcs.ttl
                    initdb: [data-checksums] | initdb: .*: bootstrap.initdb
                    data_dir: /x | data_dir: .*: postgresql.data_dir
                    tags: {nosycn: true} | tags.nosycn: .*: tags.nosync
                    tags: {No-Failover: true} | tags.No-Failover: .*: tags.nofailover
                    """)
    void aKeyThatCountsForNothingIsNamedWithTheOneThatWasMeant(String addition, String expected) {
        String yaml = GOOD.replaceAll("(?s)bootstrap:.*?(?=postgresql:\n  listen)", "") + addition;

        assertThat(SettingsText.warnings(yaml))
                .singleElement()
                .asString()
                .matches("CONFIG.yml:\\d+: " + expected);
    }

    @Test
    void aParameterOfTheServerIsShownItsPlace() {
        assertThat(
                        SettingsText.warnings(
                                with("  parameters:", "  log_destination: x\n  parameters:")))
                .singleElement()
                .asString()
                .endsWith("belongs in postgresql.parameters.log_destination");
    }

    @Test
    void aTagOfTheUsersOwnIsWelcome() {
        assertThat(SettingsText.warnings(GOOD + "tags: {zone: a, nosql: true, clone: 1}\n"))
                .isEmpty();
    }

    @Test
    void anAddressThatNobodyElseCanReachIsNotPublishedWithoutAWord() {
        String yaml = GOOD.replaceAll("listen: 10.0.0.1", "listen: 0.0.0.0");

        assertThat(SettingsText.warnings(yaml))
                .hasSize(2)
                .allMatch(line -> line.contains("connect_address: found nothing, so "));
        assertThat(SettingsText.warnings(with("listen: 10.0.0.1:5432", "listen: 127.0.0.1:5432")))
                .singleElement()
                .asString()
                .contains("127.0.0.1:5432 is published, which other machines cannot connect to");
        String onOneMachine = GOOD.replace("10.0.0.1", "127.0.0.1");
        assertThat(SettingsText.warnings(onOneMachine)).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"/data/demo, ~/demo", "/data/demo, $PGDATA", "password: good, password: ${PW}"})
    void aVariableThatNobodyReplacesIsMentioned(String good, String variable) {
        assertThat(SettingsText.warnings(with(good, variable.replace("${PW}", "\"${PW}\""))))
                .isNotEmpty()
                .allMatch(line -> line.contains("is used literally"));
    }

    @Test
    void theSuperuserNeedsNoPasswordAsInDebiansFile() {
        assertThat(SettingsText.warnings(with(LOGIN, login("") + "\n    # A comment."))).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"8GB", "8G", "8g", "8Gi", "8 GiB", "8192Mi"})
    void theMemoryMayHaveTheUnitOfAContainersLimit(String size) {
        assertThat(SettingsText.read(GOOD, Map.of("TAMADA_TUNING_MEMORY", size)))
                .isInstanceOfSatisfying(
                        SettingsResult.Loaded.class,
                        it -> assertThat(it.settings().tamada().tuningMemoryMb()).isEqualTo(8192));
    }

    @Test
    void aPasswordThatYamlTakesForACommentIsMissed() {
        assertThat(SettingsText.warnings(with(LOGIN, login("#s3cret"))))
                .singleElement()
                .asString()
                .contains(PASSWORD + ": has no value")
                .doesNotContain("s3cret");
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
    void anEditorOnWindowsMaySaveTheFile(String charset, @TempDir Path directory) throws Exception {
        Path file = directory.resolve("CONFIG.yml");
        Files.write(
                file, ("\uFEFF" + GOOD).replace("\n", "\r\n").getBytes(Charset.forName(charset)));

        assertThat(SettingsReader.read(file, Map.of()))
                .isEqualTo(SettingsText.read(GOOD, Map.of()));
        assertThat(Files.readString(file, StandardCharsets.ISO_8859_1)).contains("\r");
    }

    @Test
    void quotationMarksThatAVariableHasKeptAreMentioned() {
        assertThat(
                        SettingsText.read(
                                        GOOD,
                                        Map.of(
                                                "PATRONI_NAME",
                                                "\"node1\"",
                                                "PATRONI_SUPERUSER_PASSWORD",
                                                "'s3cret'"))
                                .warnings())
                .hasSize(2)
                .allMatch(line -> line.contains("is enclosed in quotation marks"))
                .noneMatch(line -> line.contains("s3cret"));
    }

    @Test
    void aVariableFromAFileWithWindowsLineEndsNamesNoOtherCluster() {
        assertThat(SettingsText.read(GOOD, Map.of("PATRONI_SCOPE", "demo\r")))
                .isInstanceOfSatisfying(
                        SettingsResult.Refused.class,
                        refused ->
                                assertThat(refused.errors())
                                        .singleElement()
                                        .asString()
                                        .startsWith("environment variable PATRONI_SCOPE: scope:"));
    }
}
