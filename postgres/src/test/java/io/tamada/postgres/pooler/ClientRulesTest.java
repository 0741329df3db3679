package io.tamada.postgres.pooler;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ClientRulesTest {

    private static final String IPV4 = "0.0.0.0 0.0.0.0";
    private static final String IPV6 = "0:0:0:0:0:0:0:0 0:0:0:0:0:0:0:0";

    private static ClientRules rules(String... lines) {
        return ClientRules.of(
                Stream.of(lines)
                        .map(line -> line.split(",", -1))
                        .map(f -> new HbaRule(f[0], f[1], f[2], f[3], f[4], f[5]))
                        .toList(),
                Map.of("staff", List.of("ann", "all")));
    }

    private static List<String> lines(ClientRules rules) {
        return rules.text().replace(IPV4, "IPV4").replace(IPV6, "IPV6").lines().toList();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '\'',
            textBlock =
                    """
                    hostssl,shop,app,10.0.0.0,255.0.0.0,scram-sha-256 | hostssl "shop" "app" 10.0.0.0 255.0.0.0 scram-sha-256
                    host,all,all,10.0.0.9,255.255.255.248,reject | host all all 10.0.0.8 255.255.255.248 reject
                    host,all,all,10.1.2.3,255.0.255.0,md5 | host all all 10.0.2.0 255.0.255.0 md5
                    host,all,all,fe80::1%eth0,ffff::,reject | host all all fe80:0:0:0:0:0:0:0 ffff:0:0:0:0:0:0:0 reject
                    host,all,all,::ffff:10.0.0.9,ffff:ffff:ffff:ffff:ffff:ffff:ffff:0,reject | host all all 0:0:0:0:0:ffff:a00:0 ffff:ffff:ffff:ffff:ffff:ffff:ffff:0 reject
                    host,sameuser,all,samehost,,trust | host sameuser all 127.0.0.1 255.255.255.255 md5;host sameuser all 0:0:0:0:0:0:0:1 ffff:ffff:ffff:ffff:ffff:ffff:ffff:ffff md5
                    host,all,/^guest,office.example,,reject | host all all IPV4 reject;host all all IPV6 reject
                    host,samerole,app,0.0.0.0,0.0.0.0,reject | host all "app" IPV4 reject
                    host,all,app,10.0.0.0,255.0.0.0,ldap | host all "app" 10.0.0.0 255.0.0.0 reject
                    hostnogssenc,all,+staff,0.0.0.0,0.0.0.0,md5 | host all "ann" IPV4 md5;host all "all" IPV4 md5
                    host,"replication",all,0.0.0.0,0.0.0.0,reject | host "replication" all IPV4 reject
                    host,"all",app,0.0.0.0,0.0.0.0,reject | host all "app" IPV4 reject
                    host,"all",all,all,,md5 | ''
                    host,all,"+staff",all,,md5 | ''
                    host,all,+nobody,all,,md5 | ''
                    host,all,/^guest,all,,md5 | ''
                    host,all,a" all,all,,md5 | ''
                    host,all,all,office.example,,md5 | ''
                    host,replication,all,all,,md5 | ''
                    hostgssenc,all,all,all,,md5 | ''
                    local,all,all,,,trust | ''
                    """)
    void thePoolerAcceptsNobodyWhomTheServerRefuses(String line, String expected) {
        assertThat(String.join(";", lines(rules(line)))).isEqualTo(expected);
    }

    @Test
    void clientsOfWhomTheServerMayDemandScramCannotUseMd5() {
        assertThat(
                        lines(
                                rules(
                                        "host,shop,all,office.example,,scram-sha-256",
                                        "host,all,all,0.0.0.0,0.0.0.0,md5")))
                .containsExactly("host \"shop\" all IPV4 scram-sha-256", "host all all IPV4 md5");
    }

    @Test
    void aClientHasToPassTheRulesOfBothServers() {
        ClientRules local =
                rules("host,all,ann,0.0.0.0,0.0.0.0,reject", "host,all,all,10.0.0.0,255.0.0.0,md5");
        ClientRules leader =
                rules(
                        "host,all,all,10.1.0.0,255.255.0.0,reject",
                        "host,all,all,192.168.0.0,255.255.0.0,md5",
                        "hostssl,shop,all,0.0.0.0,0.0.0.0,scram-sha-256");
        assertThat(lines(local.intersect(leader)))
                .containsExactly(
                        "host all \"ann\" IPV4 reject",
                        "host all all 10.1.0.0 255.255.0.0 reject",
                        "hostssl \"shop\" all 10.0.0.0 255.0.0.0 scram-sha-256",
                        "host all all 10.0.0.0 255.0.0.0 reject");
    }

    @Test
    void sameuserAndANamedDatabaseLeaveOneUser() {
        assertThat(
                        lines(
                                rules("host,sameuser,all,0.0.0.0,0.0.0.0,md5")
                                        .intersect(rules("host,shop,all,all,,md5"))))
                .containsExactly(
                        "host \"shop\" \"shop\" IPV4 md5", "host sameuser all IPV4 reject");
    }

    @Test
    void equalRulesStayAsTheyAre() {
        assertThat(lines(rules("host,all,all,all,,md5").intersect(rules("host,all,all,all,,md5"))))
                .containsExactly("host all all IPV4 md5", "host all all IPV6 md5");
    }
}
