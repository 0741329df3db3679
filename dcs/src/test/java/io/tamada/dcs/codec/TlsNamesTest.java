package io.tamada.dcs.codec;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.dcs.kv.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class TlsNamesTest {

    private final List<String> warnings = new ArrayList<>();

    private List<String> decode(String value) {
        String json = "{\"tamada\": {\"tls_names\": " + value + "}}";
        return Objects.requireNonNull(ClusterConfigCodec.decode(Bytes.utf8(json), warnings::add))
                .tlsNames();
    }

    @ParameterizedTest
    @CsvSource({
        "DB.Example.com., db.example.com",
        "*.db.example.com, *.db.example.com",
        "bücher.example, xn--bcher-kva.example",
        "10.0.0.9, 10.0.0.9",
        "[FD00::1], fd00:0:0:0:0:0:0:1"
    })
    void anotherSpellingGivesTheSameName(String written, String name) {
        assertThat(TlsNames.normalized(written)).isEqualTo(name);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "db:5432",
                "db:1",
                "https://db",
                "a..b",
                "-a",
                "*",
                "a.*.b",
                "10.0.0.256",
                "10.0.1",
                "fe80::1%eth0",
                "a\nDNS.9 = b",
                "$ENV::HOME"
            })
    void whatACertificateCannotHoldIsNoName(String written) {
        assertThat(TlsNames.normalized(written)).isNull();
    }

    @Test
    void aListAndATextWithCommasAreTheSame() {
        assertThat(decode("[\"a.example\", \"b\"]")).containsExactly("a.example", "b");
        assertThat(decode("\"a.example, b,\"")).containsExactly("a.example", "b");
        assertThat(warnings).isEmpty();
    }

    @Test
    void anInvalidNameIsReportedAndTheOthersStay() {
        assertThat(decode("[\"db:5432\", 7, \"b\"]")).containsExactly("b");
        assertThat(warnings).hasSize(2).allMatch(text -> text.contains("tamada.tls_names"));
    }

    @Test
    void tooManyNamesAreReportedWithTheLimit() {
        String names =
                IntStream.range(0, 51).mapToObj(i -> "n" + i).collect(Collectors.joining(","));
        assertThat(decode('"' + names + '"')).hasSize(50);
        assertThat(warnings).singleElement().asString().contains("at most 50 names");
    }
}
