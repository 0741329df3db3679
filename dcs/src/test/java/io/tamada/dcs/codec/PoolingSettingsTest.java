package io.tamada.dcs.codec;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.dcs.kv.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

final class PoolingSettingsTest {

    private final List<String> warnings = new ArrayList<>();

    private List<String> ignored(String value) {
        String json = "{\"tamada\": {\"pooling\": {\"ignore_startup_parameters\": " + value + "}}}";
        return Objects.requireNonNull(ClusterConfigCodec.decode(Bytes.utf8(json), warnings::add))
                .pooling()
                .ignoredParameters();
    }

    @Test
    void ignoredParametersAreAListOrATextWithCommas() {
        assertThat(ignored("\"search_path, geqo\"")).containsExactly("search_path", "geqo");
        assertThat(ignored("[\"search_path\", \"geqo\"]")).containsExactly("search_path", "geqo");
        assertThat(ignored("\"\"")).isEmpty();
        assertThat(warnings).isEmpty();
    }

    @Test
    void onlyNamesReachPgBouncersFile() {
        assertThat(ignored("[\"geqo\", \"a\\nauth_type = any\", 7]")).containsExactly("geqo");
        assertThat(warnings)
                .hasSize(2)
                .allMatch(text -> text.contains("ignore_startup_parameters"));
    }
}
