package io.tamada.cli.unmanage;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.core.cluster.ClusterConfig;
import io.tamada.core.cluster.SynchronousMode;
import io.tamada.core.net.HostPort;
import io.tamada.features.api.UnmanageSurvey;
import io.tamada.postgres.config.ConfigurationFiles;
import io.tamada.postgres.config.ParameterFiles;
import io.tamada.rest.api.ApiJson;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class UnmanagePlannerTest {

    private static final String DATA = "/var/lib/postgresql/tamada/shop";
    private static final String STATE = DATA + ".tamada";
    private static final String ETC = "/etc/postgresql/17/shop";
    private static final String UNITS = "/etc/systemd/system/";
    private static final ManagedServer.AccessLine EVERYBODY =
            new ManagedServer.AccessLine("hostssl", "all", "all", "all", "scram-sha-256");

    private final Map<String, String> disk = new TreeMap<>();
    private final Map<String, String> settings = new TreeMap<>();
    private final SortedMap<String, String> environment = new TreeMap<>();
    private String configDirectory = DATA;
    private String original = "# mine\nwork_mem = 7MB\ninclude_dir = 'conf.d'\n";
    private DistributionService service =
            new DistributionService(true, "postgresql@17-shop", Path.of(ETC), List.of());
    private List<ManagedServer.AccessLine> rules = List.of(EVERYBODY);
    private List<ManagedServer.ServerSlot> slots = List.of();
    private ClientAddresses clients =
            new ClientAddresses(
                    new HostPort("db1", 5432),
                    List.of("*"),
                    5432,
                    List.of(),
                    Path.of("/lib/proxyd"),
                    null,
                    null,
                    Path.of("/sbin/ip"));

    /// Returns a node whose agent has written the settings of the test.
    private UnmanageFacts facts() {
        settings.put("max_connections", "100");
        settings.putIfAbsent("hba_file", configDirectory + "/pg_hba.conf");
        settings.put("ident_file", configDirectory + "/pg_ident.conf");
        var main =
                new StringBuilder(
                        ConfigurationFiles.HEADER
                                + "work_mem = '8MB'\ninclude 'postgresql.base.conf'\n\n");
        settings.forEach(
                (name, value) -> main.append(ParameterFiles.line(name, value)).append('\n'));
        disk.put(configDirectory + "/postgresql.conf", main.toString());
        disk.put(configDirectory + "/postgresql.base.conf", original);
        disk.putIfAbsent(
                configDirectory + "/pg_hba.conf",
                ConfigurationFiles.HEADER
                        + """
                        # the agent's own way in, from an address that nobody else uses
                        host all,replication "postgres" 127.84.77.68/32 md5
                        hostssl all all all scram-sha-256
                        """);
        disk.put(configDirectory + "/pg_ident.conf", "");
        return new UnmanageFacts(
                "shop",
                ClusterConfig.DEFAULTS,
                false,
                "patroni@17-shop",
                Path.of(DATA),
                Path.of(STATE),
                Path.of("/var/lib/postgresql"),
                Path.of(configDirectory),
                service,
                new ManagedServer(
                        settings,
                        Map.of("log_directory", "log"),
                        Set.of("port"),
                        slots,
                        rules,
                        false,
                        environment),
                clients,
                null,
                "[Unit]\n",
                Set.of("db1", "db2"),
                List.of(),
                List.of(),
                file -> disk.get(file.toString()));
    }

    /// Makes the changes of the plan on the disk in memory.
    private UnmanagePlan apply(UnmanageFacts facts) throws IOException {
        UnmanagePlan plan = UnmanagePlanner.plan(facts);
        plan.files().forEach(change -> disk.compute(change.path(), (_, _) -> change.text()));
        return plan;
    }

    @Test
    void aNodeOfSetupGetsADebianDirectoryThatNamesNothingOfTamada() throws IOException {
        settings.putAll(
                Map.of(
                        "restart_after_crash", "off",
                        "synchronous_standby_names", "ANY 1 (db2)",
                        "archive_mode", "on",
                        "archive_command", "'" + STATE + "/backup/pgbackrest-archive' %p",
                        "restore_command", "/usr/bin/tamada fetch %f",
                        "ssl_cert_file", STATE + "/node/tls/node.pem",
                        "ssl_key_file", STATE + "/node/tls/node.pem",
                        "log_directory", STATE + "/log",
                        "primary_conninfo", "host=db2",
                        "wal_keep_size", "1000TB"));
        disk.put(DATA + "/patroni.dynamic.json", "{}");
        ClusterConfig synchronous =
                ClusterConfig.DEFAULTS.withSynchronous(
                        ClusterConfig.SyncSettings.OFF.withMode(SynchronousMode.QUORUM));

        UnmanagePlan plan =
                apply(facts().withConfig(synchronous).withIdentity("key and certificate"));

        assertThat(disk.get(ETC + "/postgresql.conf"))
                .isEqualTo(
                        """
                        work_mem = '8MB'
                        # mine
                        work_mem = 7MB
                        include_dir = '/var/lib/postgresql/tamada/shop/conf.d'

                        # The cluster had these settings. They override the lines above.
                        max_connections = '100'

                        # tamada node unmanage has added these settings.
                        data_directory = '/var/lib/postgresql/tamada/shop'
                        external_pid_file = '/var/run/postgresql/17-shop.pid'
                        hba_file = '/etc/postgresql/17/shop/pg_hba.conf'
                        ident_file = '/etc/postgresql/17/shop/pg_ident.conf'
                        archive_command = ''
                        archive_mode = 'off'
                        log_directory = 'log'
                        restart_after_crash = 'on'
                        restore_command = ''
                        ssl_cert_file = '/etc/postgresql/17/shop/server.pem'
                        ssl_key_file = '/etc/postgresql/17/shop/server.pem'
                        synchronous_standby_names = ''
                        wal_keep_size = '128MB'
                        """);
        assertThat(disk)
                .containsEntry(ETC + "/pg_hba.conf", "hostssl all all all scram-sha-256\n")
                .containsEntry(ETC + "/server.pem", "key and certificate")
                .containsEntry(ETC + "/start.conf", "auto\n");
        assertThat(disk.keySet()).noneMatch(path -> path.startsWith(DATA));
        assertThat(plan.text())
                .contains("patroni@17-shop.service")
                .doesNotContain("key and certificate");
        assertThat(ApiJson.MAPPER.readValue(ApiJson.text(plan), UnmanagePlan.class))
                .isEqualTo(plan);
    }

    @Test
    void whatTheUserHasConfiguredStays() throws IOException {
        configDirectory = ETC;
        settings.putAll(
                Map.of(
                        "archive_mode", "on",
                        "archive_command", "wal-g --config /etc/tamada/wal-g.json wal-push %p",
                        "synchronous_standby_names", "barman",
                        "ssl_cert_file", "/etc/ssl/own.crt",
                        "ssl_ca_file", "/etc/tamada/clients.pem"));
        disk.put("/etc/tamada/clients.pem", "a CA");
        disk.put(ETC + "/start.conf", "# a comment\nmanual\n");
        environment.put("AWS_SECRET_ACCESS_KEY", "hidden");

        UnmanagePlan plan = apply(facts());

        assertThat(disk.get(ETC + "/postgresql.conf"))
                .contains(
                        "archive_mode = 'on'",
                        "wal-push",
                        "= 'barman'",
                        "own.crt",
                        "include_dir = 'conf.d'",
                        ETC + "/clients.pem");
        assertThat(disk)
                .containsEntry(ETC + "/start.conf", "# a comment\nauto\n")
                .containsEntry(ETC + "/clients.pem", "a CA");
        assertThat(disk.get(ETC + "/environment")).contains("AWS_SECRET_ACCESS_KEY = 'hidden'");
        assertThat(plan.text())
                .contains("archive_command names a file in /etc/tamada/")
                .doesNotContain("hidden", "wal-push");
        assertThat(plan.files())
                .filteredOn(it -> it.mode().equals(FileChange.PUBLIC))
                .extracting(FileChange::path)
                .doesNotContain(ETC + "/postgresql.conf", ETC + "/environment");
    }

    @Test
    void anIncludedFileAmongTheAgentsFilesIsAnnounced() throws IOException {
        String note = "postgresql.conf includes a file in /etc/tamada/";
        assertThat(UnmanagePlanner.plan(facts()).text()).doesNotContain(note);

        original += "include '/etc/tamada/extra.conf'\n";

        assertThat(UnmanagePlanner.plan(facts()).text()).contains(note);
    }

    @Test
    void aPasswordInAnOverriddenLineKeepsTheFilePrivate() throws IOException {
        UnmanageFacts facts = facts();
        disk.put(DATA + "/postgresql.base.conf", "#archive_command = ''\n");
        assertThat(modeOfMainFile(facts)).isEqualTo(FileChange.PUBLIC);

        disk.put(DATA + "/postgresql.base.conf", "primary_conninfo = 'password=hidden'\n");
        assertThat(modeOfMainFile(facts)).isEqualTo(FileChange.OF_GROUP);
    }

    private static String modeOfMainFile(UnmanageFacts facts) throws IOException {
        return UnmanagePlanner.plan(facts).files().stream()
                .filter(it -> it.path().equals(ETC + "/postgresql.conf"))
                .findFirst()
                .orElseThrow()
                .mode();
    }

    @Test
    void archivingRevocationAndFilesOfTheSameNameStay() throws IOException {
        settings.putAll(
                Map.of(
                        "archive_command", "pgbackrest --stanza tamada archive-push %p",
                        "ssl_crl_dir", "/etc/tamada/crl",
                        "ssl_ca_file", "/etc/tamada/ca/cert.pem",
                        "ssl_cert_file", "/etc/tamada/server/cert.pem"));
        disk.put("/etc/tamada/ca/cert.pem", "a CA");
        disk.put("/etc/tamada/server/cert.pem", "a server");

        assertThat(apply(facts()).text()).contains("keep that directory");

        assertThat(disk.get(ETC + "/postgresql.conf")).contains("archive-push", "/etc/tamada/crl");
        assertThat(disk)
                .containsEntry(ETC + "/cert.pem", "a CA")
                .containsEntry(ETC + "/ssl_cert_file-cert.pem", "a server");
    }

    @Test
    void noPortIsForwardedIfOnlySomeAddressesMayReplicate() {
        var local =
                new ManagedServer.AccessLine(
                        "host", "replication", "a", "127.0.0.1/255.255.255.255", "md5");
        var anywhere = new ManagedServer.AccessLine("hostssl", "replication", "a", "all", "md5");

        assertThat(clients.whyNotForwarded(List.of(EVERYBODY, local))).contains("by their address");
        assertThat(clients.whyNotForwarded(List.of(EVERYBODY, local, anywhere))).isNull();
    }

    @Test
    void alterSystemCannotBringBackWhatWasReplacedOrOverridden() throws IOException {
        settings.put("restart_after_crash", "off");
        disk.put(
                DATA + "/postgresql.auto.conf",
                "port = '1'\nRestart_After_Crash = 'off'\njit = 'off'\n");
        apply(facts());
        assertThat(disk).containsEntry(DATA + "/postgresql.auto.conf", "jit = 'off'\n");
    }

    @Test
    void accessRulesThatReferToOtherFilesStayNextToThem() throws IOException {
        disk.put(DATA + "/pg_hba.conf", "host all @admins all md5\n");
        apply(facts());
        assertThat(disk).containsKey(DATA + "/pg_hba.conf");
        assertThat(disk.get(ETC + "/postgresql.conf"))
                .contains("hba_file = '" + DATA + "/pg_hba.conf'");
    }

    @Test
    void onlyTheSlotsOfMembersAndFeaturesAreDropped() throws IOException {
        slots =
                List.of(
                        new ManagedServer.ServerSlot("db2", true, false),
                        new ManagedServer.ServerSlot("tamada_wal_archive", true, false),
                        new ManagedServer.ServerSlot("barman", true, false),
                        new ManagedServer.ServerSlot("db1", false, true));
        settings.put("synchronized_standby_slots", "db2, barman");

        UnmanagePlan plan = apply(facts());

        assertThat(plan.slots()).containsExactly("db2", "tamada_wal_archive");
        assertThat(plan.text())
                .contains("synchronized_standby_slots = 'barman'", "The slot barman is kept");
    }

    @Test
    void redHatsUnitIsPointedAtTheData() throws IOException {
        service = new DistributionService(false, "postgresql-17", Path.of(DATA), List.of());
        environment.put("LANG", "C.UTF-8");

        UnmanagePlan plan = apply(facts().withHasExternalEtcd(true));

        String dropIns = UNITS + "postgresql-17.service.d/";
        assertThat(disk.get(dropIns + "zz-data-directory.conf"))
                .contains(
                        "Environment=PGDATA=" + DATA + "\n",
                        "EnvironmentFile=-" + dropIns + "environment");
        assertThat(disk).containsEntry(dropIns + "environment", "LANG='C.UTF-8'\n");
        assertThat(disk.get(DATA + "/postgresql.conf"))
                .contains("work_mem = 7MB")
                .doesNotContain("external_pid_file");
        assertThat(plan.pauses()).isTrue();
        assertThat(plan.removalCommand()).contains("--noautoremove");
        assertThat(DistributionService.redHatUnit(Path.of("/usr/pgsql-17/bin/postgres"), 17))
                .isEqualTo("postgresql-17");
        assertThat(DistributionService.redHatUnit(Path.of("/usr/bin/postgres"), 17))
                .isEqualTo("postgresql");
        assertThat(DistributionService.redHatUnit(Path.of("/opt/pg/bin/postgres"), 17)).isNull();
    }

    @Test
    void theBackupsStayReadableWithoutTheAgentsFiles() throws IOException {
        disk.put(
                STATE + "/backup/pgbackrest.conf",
                "# generated\n[global]\nlock-path=" + STATE + "\nrepo1-cipher-pass=hidden\n");
        var backup =
                new UnmanageSurvey.BackupAccess(
                        Path.of(STATE, "backup/pgbackrest.conf"), "backups", "the sheet");

        UnmanagePlan plan = apply(facts().withBackups(List.of(backup)));

        assertThat(plan.files())
                .contains(
                        FileChange.ofOwner(
                                Path.of("/var/lib/postgresql/shop-backups.conf"),
                                "[global]\nrepo1-cipher-pass=hidden\n",
                                FileChange.PRIVATE));
        assertThat(plan.text())
                .contains("--config=/var/lib/postgresql/shop-backups.conf", "the sheet")
                .doesNotContain("hidden");
    }

    @Test
    void thePortsOfThePoolersAndTheVirtualAddressAreKept() throws IOException {
        clients =
                clients.withPorts(List.of(6432, 6433))
                        .withVirtualIp("192.0.2.10")
                        .withDevice("eth0");

        UnmanagePlan plan = apply(facts());

        assertThat(disk.get(UNITS + "postgresql-ports-shop.socket"))
                .contains("ListenStream=6432\nListenStream=6433\n");
        assertThat(disk.get(UNITS + "postgresql-ports-shop.service"))
                .contains("=200 127.0.0.1:5432\n");
        assertThat(disk.get(UNITS + "postgresql-address-shop.service"))
                .contains("ip address replace 192.0.2.10/32 dev eth0");
        assertThat(plan.helperUnits()).hasSize(2);
        assertThat(plan.text()).doesNotContain("STOP WORKING");
    }

    static Stream<List<ManagedServer.AccessLine>> rulesThatDependOnTheAddress() {
        return Stream.of(
                List.of(
                        new ManagedServer.AccessLine(
                                "host", "all", "all", "127.0.0.1/255.255.255.255", "trust"),
                        EVERYBODY),
                List.of(
                        new ManagedServer.AccessLine(
                                "host", "replication", "all", "samehost", "trust"),
                        EVERYBODY),
                List.of(
                        new ManagedServer.AccessLine(
                                "host", "all", "all", "10.0.0.0/255.0.0.0", "reject"),
                        EVERYBODY),
                List.of(
                        new ManagedServer.AccessLine(
                                "host", "all", "all", "10.0.0.0/255.0.0.0", "md5")),
                List.of(new ManagedServer.AccessLine("host", "shop", "all", "all", "md5")));
    }

    @ParameterizedTest
    @MethodSource("rulesThatDependOnTheAddress")
    void aPortIsNotForwardedIfThatWouldWidenAccess(List<ManagedServer.AccessLine> given)
            throws IOException {
        rules = given;
        clients = clients.withPorts(List.of(6432));

        UnmanagePlan plan = apply(facts());

        assertThat(plan.helperUnits()).isEmpty();
        assertThat(plan.text())
                .containsPattern("6432 STOP WORKING.*postgresql://USER:PASSWORD@db1:5432/DATABASE");
    }

    @Test
    void anAddressThatCannotBeKeptIsAnnounced() throws IOException {
        clients = clients.withVirtualIp("192.0.2.10");
        UnmanagePlan plan = apply(facts());
        assertThat(plan.virtualIp()).isNull();
        assertThat(plan.text()).containsPattern("192.0.2.10 STOP WORKING.*@db1:5432");
    }
}
