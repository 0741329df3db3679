package io.tamada.cli.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.features.api.Diagnosis;
import io.tamada.platform.json.Json;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.node.ObjectNode;

class EtcdStartCheckTest {

    private static String report(String code, String because) {
        ObjectNode cluster = Json.MAPPER.createObjectNode();
        cluster.putObject("membership").putObject("rule").put("code", code).put("because", because);
        Diagnosis diagnosis = new Diagnosis();
        new EtcdStartCheck(diagnosis).report("n1", cluster);
        return diagnosis.text();
    }

    @Test
    void aNodeThatWaitsWithoutALimitIsShownWithTheOverride() {
        assertThat(report("D612", "until n2 confirms"))
                .startsWith("FAIL")
                .contains(
                        "until n2 confirms", "powered off", "run on n1: tamada node recover-etcd");
        assertThat(report("D677", "")).contains("discard the commits since the recovery");
        assertThat(report("D685", "crc mismatch"))
                .contains("crc mismatch", "recover-etcd", "loses the secret store");
    }

    @Test
    void aWaitThatEndsByItselfIsNotReported() {
        assertThat(report("D612", "")).doesNotContain("n1");
        assertThat(report("D610", "")).doesNotContain("n1");
    }
}
