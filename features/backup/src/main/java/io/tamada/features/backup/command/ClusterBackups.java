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
import io.tamada.features.backup.create.BackupOperation;
import io.tamada.features.backup.member.BackupServices;
import io.tamada.features.backup.member.DynamicConfigEditor;
import io.tamada.features.backup.member.LocalRepository;
import io.tamada.features.backup.member.SecondOperation;
import io.tamada.features.backup.proof.ProofOperation;
import io.tamada.features.backup.report.ArchiverStatus;
import io.tamada.features.backup.report.BackupOverview;
import io.tamada.features.backup.repository.Repository;
import io.tamada.features.backup.settings.BackupSettings;
import io.tamada.features.backup.settings.RepositoryNumber;
import io.tamada.features.operations.command.NoWaitOption;
import io.tamada.features.operations.command.OperationClient;
import io.tamada.features.operations.model.PlanResult;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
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
                settings,
                scope,
                repositoryNumber,
                DcsOptions.readExisting(settings, scope),
                text -> out.accept(repositoryNumber.advice(text)));
    }

    /// Returns the cluster with the settings of this repository in the place of the first one's.
    ClusterView view() {
        return repositoryNumber.project(stored);
    }

    private static Set<String> routineWork(RepositoryNumber repositoryNumber) {
        return Set.of(
                repositoryNumber.named(BackupOperation.KIND),
                repositoryNumber.named(ProofOperation.KIND));
    }

    OperationClient operations() throws CommandException {
        return new OperationClient(settings, scope, out);
    }

    ApiClient api() throws CommandException {
        return new ApiClient(new MemberApi(settings));
    }

    /// Returns null if the cluster has no backup repository.
    @Nullable Repository repository() {
        return BackupSettings.of(view().config()).repository();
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
            throw new CommandException(1, LocalRepository.NOT_CONFIGURED);
        } else if (overview.problem() != null) {
            throw new CommandException(1, overview.problem());
        }
        return overview;
    }

    /// Starts an operation on this repository, and returns its ID. Backups and proofs start by
    /// themselves, so the command waits for those that hold its locks instead of failing.
    @Nullable String run(
            OperationClient client,
            String kind,
            Object parameters,
            PlanResult plan,
            NoWaitOption noWait)
            throws CommandException {
        PlanResult own = SecondOperation.locking(repositoryNumber, plan);
        if (own instanceof PlanResult.Planned planned && noWait.waits()) {
            client.awaitOthers(
                    Stream.of(RepositoryNumber.values())
                            .filter(
                                    it ->
                                            it == repositoryNumber
                                                    || planned.locks()
                                                            .contains(
                                                                    it.named(
                                                                            BackupServices
                                                                                    .BACKUP_LOCK)))
                            .flatMap(it -> routineWork(it).stream())
                            .collect(Collectors.toSet()));
        }
        return client.run(repositoryNumber.named(kind), parameters, own, noWait);
    }

    /// Runs an operation that changes nothing, and returns its notes.
    Map<String, String> preview(String kind, Object parameters, PlanResult plan)
            throws CommandException {
        try (var client = operations()) {
            return client.runQuietly(
                    repositoryNumber.named(kind),
                    parameters,
                    SecondOperation.locking(repositoryNumber, plan));
        }
    }

    /// Runs an operation that frees space. In a full repository, a backup or a proof holds the lock
    /// without being able to finish, so it is cancelled as soon as it or archiving fails.
    void runBeforeFailingWork(String kind, Object parameters, PlanResult plan, NoWaitOption noWait)
            throws CommandException {
        ApiClient api = api();
        try (var client = operations()) {
            client.awaitOthers(
                    routineWork(repositoryNumber),
                    noWait.waits(),
                    other ->
                            other.steps().stream().anyMatch(it -> it.failures() > 0)
                                    || isArchivingFailing(api));
        }
        run(kind, parameters, plan, noWait);
    }

    private boolean isArchivingFailing(ApiClient api) {
        Member leader = stored.leaderMember();
        return leader != null
                && api.get(leader, repositoryNumber.path(ArchiverStatus.PATH), ArchiverStatus.class)
                        instanceof ApiResult.Succeeded(var status)
                && status.problem() != null;
    }

    /// Starts an operation and, unless `--no-wait` was given, shows its progress.
    void run(String kind, Object parameters, PlanResult plan, NoWaitOption noWait)
            throws CommandException {
        try (var client = operations()) {
            var _ = run(client, kind, parameters, plan, noWait);
        }
    }
}
