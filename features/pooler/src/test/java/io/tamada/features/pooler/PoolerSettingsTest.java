package io.tamada.features.pooler;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.dcs.codec.ClusterConfigCodec;
import io.tamada.dcs.kv.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

class PoolerSettingsTest {

    private final List<String> warnings = new ArrayList<>();

    private PoolerSettings read(String section) {
        Bytes json = Bytes.utf8("{\"tamada\": {\"pooling\": {" + section + "}}}");
        return PoolerSettings.of(
                Objects.requireNonNull(ClusterConfigCodec.decode(json, warnings::add)));
    }

    private List<String> ignored(String value) {
        return read("\"ignore_startup_parameters\": " + value).ignoredParameters();
    }

    private List<Integer> sizes(String section) {
        PoolerSettings settings = read(section);
        return List.of(settings.poolSize(), settings.maxClients(), settings.reserve());
    }

    @Test
    void theSizesAreReadFromTheDynamicConfiguration() {
        assertThat(sizes("")).containsExactly(20, 100, 5);
        assertThat(
                        sizes(
                                """
                                "default_pool_size": 7, "max_client_conn": "8", "reserve_pool_size": 0
                                """))
                .containsExactly(7, 8, 0);
        assertThat(warnings).isEmpty();
    }

    @Test
    void anInvalidSizeIsReportedOnceAndReplacedByItsDefault() {
        assertThat(sizes("\"default_pool_size\": 0")).containsExactly(20, 100, 5);
        assertThat(warnings).singleElement().asString().contains("default_pool_size");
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
