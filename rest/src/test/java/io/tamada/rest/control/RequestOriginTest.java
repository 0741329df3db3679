package io.tamada.rest.control;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.core.member.MemberName;
import io.tamada.core.member.MemberTags;
import io.tamada.rest.RestServerSettings;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RequestOriginTest {

    private static final List<String> MEMBERS = List.of("http://db1.example.com:8008/patroni");

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    # Origin                    | Sec-Fetch-Site | Host           | X-Forwarded-Host | refusal
                                                |             | any.example.org      |          |
                    http://127.0.0.1:8008       | same-origin | 127.0.0.1:8008       |          |
                    http://[::1]:8008           |             | [::1]:8008           |          |
                    http://db_1:8008            |             | DB_1:8008            |          |
                    http://db1.example.com:8008 |             | db1.example.com:8008 |          |
                    http://proxy                |             | 127.0.0.1:8008       | proxy:80 |
                    https://ha.example.org      | same-origin | 127.0.0.1:8008       |          |
                    http://127.0.0.1:3000       | same-site   | 127.0.0.1:8008       |          | another origin
                    http://127.0.0.1:3000       |             | 127.0.0.1:8008       |          | another origin
                                                | cross-site  | 127.0.0.1:8008       |          | another origin
                    null                        |             | 127.0.0.1:8008       |          | another origin
                    http://db1.example.org      |             | db1                  |          | another origin
                    http://a.example.org:8008   |             | a.example.org:8008   |          | not known to belong
                    """)
    void onlyTheClustersOwnPagesAreAccepted(
            @Nullable String origin,
            @Nullable String site,
            String host,
            @Nullable String forwarded,
            @Nullable String expected) {
        String refusal =
                new RequestOrigin(origin, site, host, forwarded)
                        .refusal(settings(null, Map.of()), MEMBERS);
        if (expected == null) {
            assertThat(refusal).isNull();
        } else {
            assertThat(refusal).contains(expected);
        }
    }

    @Test
    void withAuthenticationAnyHostNameIsAcceptedButNoOtherOrigin() {
        RestServerSettings settings =
                settings(new RestServerSettings.BasicAuth("admin", "x"), Map.of());
        String page = "http://a.example.org";
        assertThat(new RequestOrigin(page, null, "a.example.org", null).refusal(settings, MEMBERS))
                .isNull();
        assertThat(new RequestOrigin(page, null, "db1", null).refusal(settings, MEMBERS))
                .isNotNull();
    }

    @Test
    void anOriginCanBeAllowedByNameButNotByWildcard() {
        String page = "https://console.example.org";
        String header = "access-control-allow-origin";
        RequestOrigin request = new RequestOrigin(page, "cross-site", "db1:8008", null);
        assertThat(request.refusal(settings(null, Map.of(header, page)), MEMBERS)).isNull();
        assertThat(request.refusal(settings(null, Map.of(header, "*")), MEMBERS)).isNotNull();
    }

    private static RestServerSettings settings(
            RestServerSettings.@Nullable BasicAuth login, Map<String, String> headers) {
        return new RestServerSettings(
                List.of(),
                0,
                null,
                new LinkedHashMap<>(headers),
                login,
                List.of(),
                false,
                "demo",
                new MemberName("db1"),
                null,
                MemberTags.NONE,
                "1",
                "4");
    }
}
