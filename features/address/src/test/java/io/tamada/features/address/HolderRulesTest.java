package io.tamada.features.address;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.features.address.AddressClaims.AddressCandidate;
import io.tamada.features.address.AddressClaims.AddressHolder;
import io.tamada.features.api.ClientPorts;
import java.time.Duration;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HolderRulesTest {

    /// The primary is `a`, `_` has no HAProxy, and `0` does not reach the primary. The time is
    /// that of a vacancy, or that for which another node has served more.
    /// A holder with a question mark has taken the address as the primary.
    @ParameterizedTest(name = "{0}")
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    a single node takes it                 | a | a   |    |   | false | 0    | false | CLAIM
                    the primary leaves it to a standby     | a | abc |    |   | false | 0    | false | WAIT
                    the first standby takes it             | b | abc |    |   | false | 0    | false | CLAIM
                    one with HAProxy is preferred          | _ | _ab |    |   | false | 0    | false | WAIT
                    the second standby waits               | c | abc |    |   | false | 900  | false | WAIT
                    but not for ever                       | c | abc |    |   | false | 1000 | false | CLAIM
                    a holder that lost its lease reclaims  | c | abc |    |   | true  | 0    | false | CLAIM
                    a node without a pooler does not claim | b | ac  |    |   | false | 5000 | false | WAIT
                    nor does it keep the address           | b | ac  | b  |   | true  | 0    | false | YIELD
                    a standby keeps it                     | c | abc | c  |   | true  | 0    | false | KEEP
                    a holder may lose the primary briefly  | 0 | 0ab | 0  |   | true  | 2900 | false | KEEP
                    but then yields                        | 0 | 0ab | 0  |   | true  | 3000 | false | YIELD
                    later if the primary may have failed   | 0 | 0b  | 0  |   | true  | 9900 | false | KEEP
                    but it yields then too                 | 0 | 0b  | 0  |   | true  | 10000 | false | YIELD
                    even if it is preferred                | 0 | 0ab | 0  | 0 | true  | 3000 | false | YIELD
                    and does not get the address back      | b | 0ab | b  | 0 | true  | 0    | false | KEEP
                    without a better node it serves reads  | 0 | 0   | 0  |   | true  | 9000 | false | KEEP
                    a holder without HAProxy yields too    | _ | _ab | _  |   | true  | 3000 | false | YIELD
                    a switchover does not move it          | a | abc | a  |   | true  | 0    | false | KEEP
                    the first node hands it over           | a | ab  | a? |   | true  | 0    | false | YIELD
                    unless it is alone                     | a | a   | a? |   | true  | 0    | false | KEEP
                    or is no longer the primary            | c | abc | c? |   | true  | 0    | false | KEEP
                    the preferred node gets it             | b | abc | b  | c | true  | 0    | false | YIELD
                    unless that node cannot serve          | b | ab  | b  | c | true  | 0    | false | KEEP
                    a preferred primary keeps it           | a | abc | a? | a | true  | 0    | false | KEEP
                    nobody takes it from a live holder     | b | abc | c  |   | false | 0    | false | WAIT
                    the other standby replaces a dead one  | c | abc | b  |   | false | 0    | true  | CLAIM
                    and the primary leaves that to it      | a | abc | b  |   | false | 0    | true  | WAIT
                    """)
    void decides(
            String scene,
            String self,
            String candidates,
            @Nullable String holder,
            @Nullable String preferred,
            boolean hasAddress,
            long millis,
            boolean isHolderGone,
            HolderRules.HolderMove expected) {
        SortedMap<String, AddressCandidate> all = new TreeMap<>();
        candidates
                .chars()
                .mapToObj(Character::toString)
                .forEach(name ->
                        all.put(
                                name,
                                new AddressCandidate(
                                        name.equals("a"),
                                        new ClientPorts(6432, 6433, true, !name.equals("0")),
                                        name.equals("_") ? 0 : 5000)));
        var claims =
                new AddressClaims(
                        holder == null
                                ? null
                                : new AddressHolder(holder.substring(0, 1), holder.endsWith("?")),
                        7,
                        all);

        assertThat(
                        HolderRules.decide(
                                new HolderRules.HolderFacts(
                                        self,
                                        claims,
                                        preferred,
                                        hasAddress,
                                        Duration.ofMillis(millis),
                                        isHolderGone,
                                        Duration.ofMillis(millis))))
                .as(scene)
                .isEqualTo(expected);
    }
}
