package io.tamada.features.clusters.inventory;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.command.ServiceRequest;
import java.util.Objects;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ServiceRequestTest {

    private static final String START =
            "start shop 17 20000 1024 50 5 ON false 0123456789abcdef db1.example.com ::1\n";

    @ParameterizedTest
    @ValueSource(
            strings = {
                START,
                "start shop 0 20000 1024 50 5 OFF true 0123456789abcdef\n",
                "start shop 0 20000 1024 50 5 OFF true ca= taken_over=true 0123456789abcdef db1\n",
                "start shop 0 20000 1024 50 5 OFF true ca=other taken_over=false 0123456789abcdef\n",
                "remove my-shop_2\n"
            })
    void aValidLineIsReadBackUnchanged(String line) {
        ServiceRequest request = Objects.requireNonNull(ServiceRequest.parse(line));

        assertThat(request.line()).isEqualTo(line);
        assertThat(request.toString()).doesNotContain("0123456789abcdef");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "shop|../shop",
                "shop|shop.yml",
                "shop|-shop",
                "shop|shop@x",
                "shop|a234567890123456789012345678901",
                "17|/usr/bin",
                "20000|22",
                "20000|40000",
                "1024|64",
                "50|0",
                "ON|on",
                "false|false ca=../x taken_over=false",
                "0123456789abcdef|short",
                "0123456789abcdef|0123456789abcdef:{a}",
                "db1.example.com|$(id)",
                "db1.example.com|--join",
                "start|exec"
            })
    void anyOtherWordIsRefused(String valid, String other) {
        assertThat(ServiceRequest.parse(START.replace(valid, other))).isNull();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "remove shop",
                "remove shop\nremove other\n",
                "remove ..\n",
                "remove \n"
            })
    void anythingButOneWholeLineIsRefused(String text) {
        assertThat(ServiceRequest.parse(text)).isNull();
    }
}
