package io.tamada.features.backup.command;

import io.tamada.command.ApiClient;
import io.tamada.command.ApiResult;
import io.tamada.command.DcsOptions;
import io.tamada.command.DcsOptions.CommandException;
import io.tamada.command.MemberApi;
import io.tamada.config.DcsSettings;
import io.tamada.core.cluster.ClusterView;
import io.tamada.core.member.Member;
import io.tamada.dcs.PatroniControlStore;
import io.tamada.dcs.grpc.EtcdConnection;
import io.tamada.features.backup.catalog.RepositoryNumber;
import io.tamada.features.backup.member.DynamicConfigEditor;
import io.tamada.features.backup.member.RepositoryClaims;
import io.tamada.features.backup.report.ArchiverStatus;
import io.tamada.features.backup.report.BackupOverview;
import io.tamada.features.backup.repository.Repository;
import io.tamada.features.backup.settings.RepositorySettings;
import io.tamada.features.operations.command.NoWaitOption;
import io.tamada.features.operations.command.OperationClient;
import io.tamada.features.operations.model.Admission;
import io.tamada.features.operations.model.PlanResult;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Reads the backups of a cluster from its members, and runs operations on them, for a command.
///
/// @param stored the cluster as etcd has it.
/// @param out receives the progress of an operation.
record ClusterBackups(
        DcsSettings settings,
        String scope,
        RepositoryNumber repositoryNumber,
        ClusterView stored,
        Consumer<String> out) {

    private static final Duration READ_TIMEOUT = Duration.ofMinutes(6);

    /// @param cluster null for the cluster in the configuration file.
    static ClusterBackups connect(
            DcsOptions store,
            @Nullable String cluster,
            RepositoryNumber repositoryNumber,
            Consumer<String> out)
            throws CommandException {
        DcsSettings settings = store.settings();
        String scope = DcsOptions.scope(cluster, settings);
        return new ClusterBackups(
                settings, scope, repositoryNumber, DcsOptions.readExisting(settings, scope), out);
    }

    /// Returns the cluster with the settings of this repository in the place of the first one's.
    ClusterView view() {
        return RepositorySettings.project(repositoryNumber, stored);
    }

    /// Reads the cluster from etcd again.
    ClusterBackups reread() throws CommandException {
        return new ClusterBackups(
                settings, scope, repositoryNumber, DcsOptions.readExisting(settings, scope), out);
    }

    OperationClient operations() throws CommandException {
        return new OperationClient(settings, scope, out);
    }

    ApiClient api() throws CommandException {
        return new ApiClient(new MemberApi(settings));
    }

    /// Returns null if the cluster has no backup repository.
    @Nullable Repository repository() {
        return RepositorySettings.repository(repositoryNumber, stored.config());
    }

    /// Returns the second repository if this is the first one, and otherwise null.
    @Nullable Repository additionalRepository() {
        return repositoryNumber == RepositoryNumber.FIRST
                ? RepositorySettings.repository(RepositoryNumber.SECOND, stored.config())
                : null;
    }

    DynamicConfigEditor configEditor(EtcdConnection etcd) {
        return new DynamicConfigEditor(
                new PatroniControlStore(etcd.kv(), settings.namespace(), scope));
    }

    /// Returns an overview for which the repository was read after this method was called. The
    /// leader is asked first.
    BackupOverview overview() throws CommandException {
        long calledNanos = System.nanoTime();
        ApiClient api = api();
        List<String> failures = new ArrayList<>();
        List<Member> members = new ArrayList<>(stored.members());
        members.sort(Comparator.comparing(member -> !member.equals(stored.leaderMember())));
        for (Member member : members) {
            String failure = null;
            for (long age = 0;
                    failure == null;
                    age = (System.nanoTime() - calledNanos) / 1_000_000) {
                String path =
                        repositoryNumber.path(BackupOverview.PATH)
                                + "?max_age="
                                + BigDecimal.valueOf(age, 3);
                switch (api.get(member, path, BackupOverview.class)) {
                    case ApiResult.Succeeded(var overview) -> {
                        if (overview.current()) {
                            return overview;
                        } else if (age > READ_TIMEOUT.toMillis()) {
                            failure = "the repository is not responding";
                        }
                    }
                    case ApiResult.Rejected(var problem) -> failure = problem.detail();
                    case ApiResult.Unanswered(var reason, _) -> failure = reason;
                }
            }
            failures.add(member.name() + ": " + failure);
        }
        throw new CommandException(
                1,
                members.isEmpty()
                        ? "The cluster %s has no running member.".formatted(scope)
                        : "No member has reported the backups.\n" + String.join("\n", failures));
    }

    /// Returns the overview of a repository that is configured and can be read.
    BackupOverview readableOverview() throws CommandException {
        BackupOverview overview = overview();
        if (overview.repository() == null) {
            throw new CommandException(1, repositoryNumber.notConfigured());
        } else if (overview.problem() != null) {
            throw new CommandException(1, overview.problem());
        }
        return overview;
    }

    /// Starts an operation on this repository, and returns its ID.
    @Nullable String run(
            OperationClient client,
            String kind,
            Object parameters,
            Function<ClusterView, PlanResult> planner,
            NoWaitOption noWait)
            throws CommandException {
        PlanResult own = plan(planner);
        RepositoryNumber other = repositoryNumber.other();
        if (own instanceof PlanResult.Planned planned
                && noWait.waits()
                && Admission.contested(planned.claims(), RepositoryClaims.on(other)) != null
                && !client.hasLastingConflict(planned.claims())) {
            // A repository that hangs must not prevent a restore from the other one.
            cancelFailingWork(client, other, noWait);
        }
        return client.run(
                repositoryNumber.named(kind),
                parameters,
                own,
                () -> reread().plan(planner),
                noWait,
                /* queues= */ noWait.waits());
    }

    private PlanResult plan(Function<ClusterView, PlanResult> planner) {
        return RepositoryClaims.apply(repositoryNumber, planner.apply(view()));
    }

    /// Runs an operation that changes nothing, and returns its notes.
    Map<String, String> preview(String kind, Object parameters, PlanResult plan)
            throws CommandException {
        try (var client = operations()) {
            return client.runQuietly(
                    repositoryNumber.named(kind),
                    parameters,
                    RepositoryClaims.apply(repositoryNumber, plan));
        }
    }

    /// Runs an operation that frees space. In a full repository, a backup or a proof is active
    /// without being able to finish, so it is cancelled as soon as it or archiving fails.
    void runBeforeFailingWork(
            String kind,
            Object parameters,
            Function<ClusterView, PlanResult> planner,
            NoWaitOption noWait)
            throws CommandException {
        try (var client = operations()) {
            cancelFailingWork(client, repositoryNumber, noWait);
        }
        run(kind, parameters, planner, noWait);
    }

    private void cancelFailingWork(
            OperationClient client, RepositoryNumber number, NoWaitOption noWait)
            throws CommandException {
        ApiClient api = api();
        client.awaitRoutineWork(
                RepositoryClaims.on(number),
                noWait.waits(),
                other ->
                        other.steps().stream().anyMatch(it -> it.failures() > 0)
                                || isArchivingFailing(api, number));
    }

    private boolean isArchivingFailing(ApiClient api, RepositoryNumber number) {
        Member leader = stored.leaderMember();
        return leader != null
                && api.get(leader, number.path(ArchiverStatus.PATH), ArchiverStatus.class)
                        instanceof ApiResult.Succeeded(var status)
                && status.problem() != null;
    }

    /// Starts an operation and, unless `--no-wait` was given, shows its progress.
    void run(
            String kind,
            Object parameters,
            Function<ClusterView, PlanResult> planner,
            NoWaitOption noWait)
            throws CommandException {
        try (var client = operations()) {
            var _ = run(client, kind, parameters, planner, noWait);
        }
    }
}
