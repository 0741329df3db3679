package io.tamada.features.backup.monitoring;

import io.tamada.command.ApiClient;
import io.tamada.command.ApiResult;
import io.tamada.config.AgentSettings;
import io.tamada.core.cluster.ClusterConfig;
import io.tamada.core.cluster.ConfiguredRole;
import io.tamada.core.member.Member;
import io.tamada.features.api.Diagnosis;
import io.tamada.features.api.DoctorContext;
import io.tamada.features.backup.catalog.RepositoryNumber;
import io.tamada.features.backup.proof.ProofSettings;
import io.tamada.features.backup.report.BackupOverview;
import io.tamada.features.backup.report.MemberReadiness;
import io.tamada.features.backup.repository.Repository;
import io.tamada.features.backup.repository.RepositoryPlacement;
import io.tamada.features.backup.settings.BackupSettings;
import io.tamada.features.backup.settings.RepositorySettings;
import java.math.BigDecimal;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Queries the members for `tamada doctor`. [BackupFindings] judges the responses.
public final class BackupChecks {

    /// Each request waits one second for a read of the repository that is in progress.
    private static final int MAX_OVERVIEW_REQUESTS = 15;

    private BackupChecks() {}

    public static void checkCluster(DoctorContext cluster, Diagnosis diagnosis) {
        ClusterConfig config = cluster.view().config();
        if (config == null || config.standbyCluster()) {
            return;
        }
        ApiClient api = new ApiClient(cluster.members());
        Member leader = cluster.view().leaderMember();
        Set<String> failed =
                diagnosis.findings().stream()
                        .filter(finding -> finding.grade() == Diagnosis.Grade.FAIL)
                        .map(finding -> finding.about().replaceFirst(" backups$", ""))
                        .collect(Collectors.toSet());
        // A member whose failure is already reported would add a timeout or a duplicate line.
        Predicate<Member> hasFailed = member -> failed.contains(member.name().value());
        BackupFindings findings =
                new BackupFindings(RepositoryNumber.FIRST, diagnosis, Instant.now());
        if (BackupSettings.of(config).repository() == null) {
            findings.withoutRepository(
                    parameters(config, cluster.localAgent()),
                    leader != null
                                    && !hasFailed.test(leader)
                                    && readiness(api, leader)
                                            instanceof ApiResult.Succeeded(var readiness)
                            ? readiness
                            : null);
            return;
        }
        List<Member> members = new ArrayList<>(cluster.view().members());
        members.sort(
                Comparator.<Member, Boolean>comparing(hasFailed::test)
                        .thenComparing(member -> !member.equals(leader)));
        for (RepositoryNumber number : RepositoryNumber.values()) {
            Repository repository = RepositorySettings.repository(number, config);
            if (repository != null) {
                var own = new BackupFindings(number, diagnosis, Instant.now());
                own.settings(
                        RepositoryPlacement.problem(repository, cluster.localAgent()),
                        RepositorySettings.retentionProblem(number, config));
                own.overview(overview(api, members, number), ProofSettings.of(config).interval());
            }
        }
        for (Member member : cluster.view().members()) {
            if (!hasFailed.test(member)) {
                findings.member(
                        member.name().value(), member.equals(leader), readiness(api, member));
            }
        }
    }

    /// The node's configuration file overrides the dynamic configuration.
    private static Map<String, String> parameters(
            ClusterConfig config, @Nullable AgentSettings agent) {
        var general =
                agent == null
                        ? config.postgres()
                        : agent.postgresql().over(config.postgres(), config.remote());
        return general.in(ConfiguredRole.PRIMARY).parameters();
    }

    private static ApiResult<MemberReadiness> readiness(ApiClient api, Member member) {
        return api.get(member, MemberReadiness.PATH, MemberReadiness.class);
    }

    /// Returns the overview of the first member that has one. An earlier listing is not accepted,
    /// because it could lack a timeline that a failover has just begun.
    private static @Nullable BackupOverview overview(
            ApiClient api, List<Member> members, RepositoryNumber repositoryNumber) {
        for (Member member : members) {
            long startNanos = System.nanoTime();
            int requests = 0;
            while (api.get(
                            member,
                            repositoryNumber.path(overviewPath(startNanos)),
                            BackupOverview.class)
                    instanceof ApiResult.Succeeded(var overview)) {
                if (overview.current() || ++requests == MAX_OVERVIEW_REQUESTS) {
                    return overview;
                }
            }
        }
        return null;
    }

    private static String overviewPath(long startNanos) {
        long ageMillis = (System.nanoTime() - startNanos) / 1_000_000;
        return BackupOverview.PATH + "?max_age=" + BigDecimal.valueOf(ageMillis, 3);
    }
}
