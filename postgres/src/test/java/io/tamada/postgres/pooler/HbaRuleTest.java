package io.tamada.postgres.pooler;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HbaRuleTest {

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
        hostssl,shop,app,10.0.0.0,255.0.0.0,scram-sha-256 | hostssl "shop" "app" 10.0.0.0 255.0.0.0 scram-sha-256
        host,sameuser,all,samehost,,trust | host sameuser all 127.0.0.1/32 md5;host sameuser all ::1/128 md5
        host,all,/^guest,office.example,,reject | host all all 0.0.0.0/0 reject;host all all ::/0 reject
        host,all,app,10.0.0.0,255.0.0.0,ldap | host all "app" 10.0.0.0 255.0.0.0 reject
        host,all,/^guest,all,,md5 | ''
        host,all,a" all,all,,md5 | ''
        host,all,all,office.example,,md5 | ''
        host,replication,all,all,,md5 | ''
        local,all,all,,,trust | ''
        """)
    void thePoolerLetsInNobodyWhomTheServerKeepsOut(String rule, String lines) {
        String[] part = rule.split(",", -1);
        assertThat(
                        String.join(
                                ";",
                                new HbaRule(part[0], part[1], part[2], part[3], part[4], part[5])
                                        .forPgBouncer()))
                .isEqualTo(lines);
    }
}
