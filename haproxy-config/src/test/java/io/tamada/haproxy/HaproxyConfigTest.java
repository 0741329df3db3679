package io.tamada.haproxy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

@Tag("slow")
final class HaproxyConfigTest {

    private static final List<ProxyMember> THREE =
            List.of(
                    new ProxyMember("node1", "10.0.0.1", 5432, 8008),
                    new ProxyMember("node2", "10.0.0.2", 5432, 8008),
                    new ProxyMember("node3", "10.0.0.3", 5432, 8008));

    record Variant(String name, ProxySettings settings, ProxySlots slots) {
        @Override
        public String toString() {
            return name;
        }
    }

    @Test
    void threeMembersRenderAsTheGoldenFile() throws IOException {
        String rendered = HaproxyConfig.render(ProxySettings.defaults(), ProxySlots.of(THREE, 8));

        assertThat(rendered).isEqualTo(golden("three-members.cfg"));
    }

    static Stream<Variant> variants() {
        ProxySettings defaults = ProxySettings.defaults();
        var gap = new TreeMap<>(ProxySlots.of(THREE, 8).taken());
        gap.remove(2);
        return Stream.of(
                new Variant("three members", defaults, ProxySlots.of(THREE, 8)),
                new Variant(
                        "a site",
                        defaults.withSite("zone #1 $x").withPooledPort(5032),
                        ProxySlots.of(THREE, 8)),
                new Variant("nobody yet", defaults, ProxySlots.of(List.of(), 8)),
                new Variant(
                        "names that are looked up again",
                        defaults.withLookedUp(Set.of("pg.invalid")),
                        ProxySlots.of(List.of(new ProxyMember("n", "pg.invalid", 5432, 8008)), 8)),
                new Variant("one free slot in between", defaults, new ProxySlots(3, gap)),
                new Variant("no free slot", defaults.withSlots(3), ProxySlots.of(THREE, 3)),
                new Variant(
                        "an IPv6 member and a name that does not resolve",
                        defaults,
                        ProxySlots.of(
                                List.of(
                                        new ProxyMember("six", "fd00::5", 5432, 8008),
                                        new ProxyMember("named", "pg.invalid", 5432, 8008)),
                                8)),
                new Variant(
                        "round robin, GET with a password",
                        defaults.withReads(ReadBalance.ROUND_ROBIN)
                                .withCheck(
                                        new RestCheck(
                                                RestCheck.CheckMethod.GET,
                                                new RestCheck.Transport.Plain(),
                                                new RestCheck.CheckCredentials(
                                                        "probe", "s e\"c\\ret"))),
                        ProxySlots.of(THREE, 8)),
                new Variant(
                        "https, not verified",
                        defaults.withCheck(overTls(null)),
                        ProxySlots.of(THREE, 8)),
                new Variant(
                        "https, verified",
                        defaults.withCheck(overTls(Path.of("/etc/ssl/certs/ca-certificates.crt"))),
                        ProxySlots.of(THREE, 8)),
                new Variant(
                        "one address, other ports",
                        defaults.withListen(
                                        new ProxySettings.ProxyListen(
                                                "127.0.0.1", 6000, 6001, 6002))
                                .withOldWorkerTimeout(Duration.ofMillis(2_500)),
                        ProxySlots.of(THREE, 8)));
    }

    @ParameterizedTest
    @MethodSource("variants")
    void haproxyAcceptsItWithoutAWarning(Variant variant) throws Exception {
        String configuration = HaproxyConfig.render(variant.settings(), variant.slots());

        HaproxyBinary.Verdict verdict = HaproxyBinary.check(configuration);

        assertThat(verdict.exitCode()).as("%s%n%s", verdict.output(), configuration).isZero();
        String errors =
                verdict.output()
                        // The one thing that HAProxy must say: a name it could not resolve.
                        .lines()
                        .filter(line -> !line.contains("could not resolve address 'pg.invalid'"))
                        .filter(line -> line.contains("WARNING") || line.contains("ALERT"))
                        .toList()
                        .toString();
        assertThat(errors).isEqualTo("[]");
    }

    /// From HAProxy 3.3 on a frontend and a backend of one name keep it from starting.
    @Test
    void noTwoSectionsShareAName() throws IOException {
        String rendered = HaproxyConfig.render(ProxySettings.defaults(), ProxySlots.of(THREE, 8));
        String shipped = Files.readString(Path.of("..", "compose", "haproxy.cfg"));

        for (String file : List.of(rendered, shipped)) {
            assertThat(
                            file.lines()
                                    .filter(line -> line.matches("(frontend|backend|listen) .*"))
                                    .map(line -> line.replaceFirst("\\S+\\s+", "")))
                    .hasSizeGreaterThan(3)
                    .doesNotHaveDuplicates();
        }
    }

    @Test
    void moreMembersThanSlotsMakeMoreSlots() {
        String rendered =
                HaproxyConfig.render(
                        ProxySettings.defaults().withSlots(2), ProxySlots.of(THREE, 2));

        assertThat(rendered).contains("server member3 10.0.0.3:5432 port 8008");
        assertThat(rendered).doesNotContain("server-template");
    }

    @Test
    void aHostThatWouldBreakTheFileIsRefused() {
        assertThatThrownBy(() -> new ProxyMember("n", "10.0.0.1 backup\n", 5432, 8008))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("neither a name nor an address");
        assertThatThrownBy(() -> new ProxyMember("n\nserver evil", "10.0.0.1", 5432, 8008))
                .isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> new ProxyMember("n", "10.0.0.1", 0, 8008))
                .hasMessage("member n: PostgreSQL port 0 is not between 1 and 65535");
    }

    @Test
    void onlyRealAddressesCountAsLiteral() {
        assertThat(new ProxyMember("n", "10.0.0.1", 1, 1).hasLiteralAddress()).isTrue();
        assertThat(new ProxyMember("n", "::1", 1, 1).hasLiteralAddress()).isTrue();
        assertThat(new ProxyMember("n", "10.0.0.256", 1, 1).hasLiteralAddress()).isFalse();
        assertThat(new ProxyMember("n", "pg1", 1, 1).hasLiteralAddress()).isFalse();
    }

    @Test
    void aSocketPathTooLongForTheKernelIsRefused() {
        assertThatThrownBy(() ->
                        ProxySettings.defaults()
                                .withRuntimeSocket(Path.of("/tmp/" + "x".repeat(100))))
                .hasMessageContaining("but the limit is 97");
    }

    private static RestCheck overTls(@org.jspecify.annotations.Nullable Path caFile) {
        return new RestCheck(
                RestCheck.CheckMethod.OPTIONS, new RestCheck.Transport.Tls(caFile), null);
    }

    private static String golden(String name) throws IOException {
        try (var in = HaproxyConfigTest.class.getResourceAsStream(name)) {
            if (in == null) {
                throw new IllegalStateException("no such resource: " + name);
            }
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    @Test
    void aSupervisedProxySharesNoPort() {
        ProxySettings settings = ProxySettings.defaults().withPooledPort(5032);
        ProxySlots slots = ProxySlots.of(THREE, 8);

        assertThat(HaproxyConfig.renderWithoutLog(settings, slots)).containsOnlyOnce("noreuseport");
        assertThat(HaproxyConfig.renderPooledWithoutLog(settings, slots))
                .containsOnlyOnce("noreuseport");
    }

    @Test
    void theSiteOfARenderedFileCanBeRead() {
        ProxySettings plain = ProxySettings.defaults().withPooledPort(5032);
        ProxySettings local = plain.withSite("zone #1+é");
        ProxySlots slots = ProxySlots.of(THREE, 8);

        assertThat(HaproxyConfig.siteIn(HaproxyConfig.render(plain, slots))).isNull();
        assertThat(HaproxyConfig.siteIn(HaproxyConfig.render(local, slots)))
                .isEqualTo(local.site());
        assertThat(HaproxyConfig.siteIn(HaproxyConfig.renderPooledWithoutLog(local, slots)))
                .isEqualTo(local.site());
    }
}
