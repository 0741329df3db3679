package io.tamada.cli.haproxy;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.haproxy.ProxyMember;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

final class KnownMembersTest {

    private static final KnownMembers.KnownMember ONE = entry("db1", "10.0.0.1");
    private static final KnownMembers.KnownMember TWO = entry("db2", "10.0.0.2");

    private final KnownMembers known = new KnownMembers(List.of(ONE, TWO));

    private static KnownMembers.KnownMember entry(String name, String host) {
        return new KnownMembers.KnownMember(
                new ProxyMember(name, host, 5432, 8008), URI.create("http://" + host + ":8008/"));
    }

    @Test
    void aMemberIsRemovedOnlyAfterAnUninterruptedAbsence() {
        known.update(List.of(ONE), true, Duration.ofSeconds(0));
        known.update(List.of(ONE, TWO), true, Duration.ofSeconds(20));
        known.update(List.of(ONE), true, Duration.ofSeconds(40));
        known.update(List.of(ONE), true, Duration.ofSeconds(69));
        assertThat(known.entries()).containsExactly(ONE, TWO);

        known.update(List.of(ONE), true, Duration.ofSeconds(70));
        assertThat(known.entries()).containsExactly(ONE);
    }

    @Test
    void aStandbysListAddsMembersButRemovesNone() {
        KnownMembers.KnownMember three = entry("db3", "10.0.0.3");

        known.update(List.of(three), false, Duration.ZERO);
        known.update(List.of(three), false, Duration.ofDays(1));

        assertThat(known.entries()).containsExactly(ONE, TWO, three);
    }

    @Test
    void aMemberWhoseAddressIsTakenOrHasChangedIsReplacedAtOnce() {
        List<KnownMembers.KnownMember> listed =
                List.of(entry("db1", "10.0.0.9"), entry("db6", "10.0.0.2"));

        known.update(listed, true, Duration.ZERO);

        assertThat(known.entries()).isEqualTo(listed);
    }
}
