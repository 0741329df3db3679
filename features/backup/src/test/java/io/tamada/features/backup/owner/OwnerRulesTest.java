package io.tamada.features.backup.owner;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.features.api.link.RegionLink;
import io.tamada.features.backup.catalog.Ancestry;
import io.tamada.features.backup.catalog.Catalog;
import io.tamada.features.backup.catalog.CatalogSketch;
import io.tamada.features.backup.catalog.RepositoryNumber;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class OwnerRulesTest {

    /// The archive has timeline 1 up to a failover in segment 10, and timeline 2 up to segment 20.
    private static final Catalog ARCHIVE =
            new CatalogSketch().wal(1, 1, 9).failover(1, 2, 10).wal(2, 10, 20).build();

    /// @param forks the segments in which the cluster has begun timeline 2, timeline 3, and so on.
    @ParameterizedTest(name = "{0}")
    @CsvSource(
            textBlock =
                    """
                    the writer,                        7, 10,    21, false, ,                  true
                    the writer after a switchover,     7, 10 21, 22, true,  ,                  true
                    a copy of an idle original,        7, 10 21, 22, false, never written,     true
                    a copy of an earlier time,         7, 10 15, 99, true,  has diverged,      true
                    a copy within the last segment,    7, 10 20, 99, true,  has diverged,      true
                    a copy with the same timeline ID,  7, 5,     99, true,  is not timeline 2, false
                    that copy after its own failover,  7, 5 50,  99, true,  is not timeline 2, false
                    a clone that is behind,            7, 10,    20, true,  has not written,   false
                    a former owner,                    7, '',    99, true,  has timeline 2,    false
                    an earlier major version,          6, '',    5,  true,  system identifier, true
                    """)
    void theWalDecidesAboutARepositoryWithoutAnOwner(
            String name,
            String systemId,
            String forks,
            int segment,
            boolean hasWritten,
            @Nullable String refusal,
            boolean canTakeOver) {
        CatalogSketch history = new CatalogSketch();
        int timeline = 1;
        for (String fork : forks.isEmpty() ? List.<String>of() : List.of(forks.split(" ", -1))) {
            history = history.failover(timeline, timeline + 1, Integer.parseInt(fork));
            timeline++;
        }
        var cluster =
                new OwnerRules.Applicant(
                        systemId,
                        history.build().ancestry(timeline),
                        CatalogSketch.within(segment),
                        hasWritten);

        if (refusal == null) {
            assertThat(OwnerRules.refusal(RepositoryNumber.FIRST, ARCHIVE, cluster, "/r")).isNull();
        } else {
            assertThat(OwnerRules.refusal(RepositoryNumber.FIRST, ARCHIVE, cluster, "/r"))
                    .contains(refusal, "--take-over");
        }
        assertThat(
                        OwnerRules.takeoverRefusal(RepositoryNumber.FIRST, ARCHIVE, cluster, "/r")
                                == null)
                .isEqualTo(canTakeOver);
    }

    @Test
    void anyClusterWithItsSystemIdentifierAcquiresAnEmptyRepository() {
        var cluster =
                new OwnerRules.Applicant(
                        "7", new Ancestry(4, List.of()), CatalogSketch.within(3), false);

        assertThat(
                        OwnerRules.refusal(
                                RepositoryNumber.FIRST, new CatalogSketch().build(), cluster, "/r"))
                .isNull();
    }

    private static OwnerTokens renewed(
            OwnerTokens tokens, String location, String random, int times) {
        OwnerTokens result = tokens;
        for (int i = 0; i < times; i++) {
            result = result.issue(location, random, false);
        }
        return result;
    }

    private static OwnerRecord record(OwnerTokens tokens) {
        return new OwnerRecord(
                tokens.clusterId(), tokens.at("/r").getLast(), "/r", "db1", "today", "", 0);
    }

    @Test
    void aCloneLosesTheRepositoryWithTheNextTokenHoweverManyItIssuesElsewhere() {
        OwnerTokens clone = renewed(OwnerTokens.NONE, "/r", "a", 20);
        OwnerRecord next = record(renewed(clone, "/r", "b", 1));

        assertThat(clone.own(record(clone))).isTrue();
        assertThat(clone.own(next)).isFalse();
        assertThat(renewed(clone, "/r", "c", 1).own(next)).isFalse();
        assertThat(renewed(clone, "/other", "c", 50).own(next)).isFalse();
        assertThat(OwnerRules.exclusion(RepositoryNumber.FIRST, next, clone, "/r"))
                .contains("db1", "today", "--take-over");
    }

    @Test
    void theOwnerKeepsARepositoryThatIsRevertedMovedOrUsedAgainButNotOneThatIsTakenOver() {
        OwnerTokens early = renewed(OwnerTokens.NONE, "/r", "a", 1);
        OwnerTokens owner = renewed(early, "/r", "a", 50);

        assertThat(owner.at("/r")).hasSize(8);
        assertThat(owner.own(record(early))).isTrue();
        assertThat(OwnerRules.exclusion(RepositoryNumber.FIRST, record(early), owner, "/moved"))
                .isNull();
        assertThat(renewed(owner.issue("/other", "b", true), "/other", "b", 50).own(record(owner)))
                .isTrue();
        assertThat(owner.own(record(early.issue("/r", "c", true)))).isFalse();
    }

    @Test
    void aMemberRestoresWhatEtcdHasLost() {
        OwnerTokens stale = renewed(OwnerTokens.NONE, "/r", "a", 2);
        OwnerTokens member = renewed(stale.issue("/r", "b", true), "/r", "b", 20);

        assertThat(
                        List.of(
                                OwnerTokens.NONE.merge(member),
                                stale.merge(member),
                                member.merge(stale)))
                .containsOnly(member);
    }

    @ParameterizedTest
    @CsvSource({"''", "[]", "'{\"token\":\"1\"}'", "'{\"token\"'"})
    void aDamagedRecordNamesNoOwner(String text) {
        assertThat(OwnerRecord.parse(text)).isNull();
    }

    @Test
    void aRepositoryPassesOnlyToTheRegionThatWasPromotedLater() {
        var west = new RegionLink("link", "west", "east", List.of(), 3, "west", "", false);
        assertThat(OwnerRules.passesTo(west, ofRegion("link/east", 2))).isTrue();
        assertThat(OwnerRules.passesTo(west, ofRegion("link/east", 3))).isFalse();
        assertThat(OwnerRules.passesTo(west.withPrimary("east"), ofRegion("link/east", 2)))
                .isFalse();
        assertThat(OwnerRules.passesTo(west, ofRegion("link/west", 2)))
                .as("a clone of west")
                .isFalse();
        assertThat(OwnerRules.passesTo(west, ofRegion("other/east", 2))).isFalse();
        assertThat(OwnerRules.passesTo(west, ofRegion("", 0))).isFalse();
    }

    @Test
    void aPromotedRegionInheritsARepositoryThatHasNotSeenTheLink() {
        var west = new RegionLink("link", "west", "east", List.of(), 2, "west", "", false);
        OwnerTokens none = OwnerTokens.NONE;
        assertThat(OwnerRules.precedesLink(west, ofRegion("", 0), none)).isTrue();
        assertThat(OwnerRules.precedesLink(west, ofRegion("removed/east", 4), none)).isTrue();
        assertThat(OwnerRules.precedesLink(west, ofRegion("link/east", 3), none)).isFalse();
        assertThat(OwnerRules.precedesLink(west.withPrimary("east"), ofRegion("", 0), none))
                .isFalse();
        assertThat(OwnerRules.precedesLink(west.withTerm(1), ofRegion("", 0), none))
                .as("never promoted")
                .isFalse();
        assertThat(OwnerRules.precedesLink(west, ofRegion("", 0), none.issue("/r", "b", false)))
                .as("another cluster has taken it over")
                .isFalse();
    }

    private static OwnerRecord ofRegion(String region, int term) {
        return new OwnerRecord("a", "000000000001-a", "/r", "db1", "today", region, term);
    }
}
