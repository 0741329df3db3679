package io.tamada.features.health;

import io.tamada.core.cluster.ClusterView;
import io.tamada.core.member.Member;
import io.tamada.features.api.Diagnosis.Grade;
import io.tamada.features.health.HealthReport.HealthFinding;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Collectors;

/// Judges the ages, the horizon and the checksums of one server.
record ServerFindings(ServerSurvey facts, ClusterView view, String self, RemedyCommands commands) {

    private static final String HORIZON = "vacuum horizon";
    private static final String CHECKSUMS = "checksums";
    private static final String MEMBERS = "multixact members";

    /// Autovacuum begins to free the space for members when half of it is used.
    private static final double MEMBERS_WARNING = 0.6;

    private static final double MEMBERS_CRITICAL = 0.8;

    /// A standby has the ages of its primary, where they are reported.
    List<HealthFinding> all() {
        List<HealthFinding> findings = new ArrayList<>();
        if (facts.isPrimary()) {
            List<WraparoundCounter> counters = WraparoundCounter.of(facts);
            findings.add(horizon(counters.getFirst().horizonWarningAge()));
            counters.forEach(counter -> findings.add(age(counter)));
            Double memberUse = facts.multixactMemberUse();
            if (memberUse != null) {
                findings.add(members(memberUse, counters.getLast()));
            }
        }
        findings.add(checksums());
        return findings;
    }

    private HealthFinding age(WraparoundCounter counter) {
        String summary =
                String.format(
                        Locale.ROOT,
                        "%,d, which is %d%% of the wraparound limit",
                        counter.age(),
                        counter.age() * 100 / WraparoundCounter.LIMIT);
        if (counter.age() <= counter.warningAge()) {
            return HealthFinding.ok(counter.title(), summary);
        }
        return HealthFinding.problem(
                        counter.title(),
                        counter.age() > WraparoundCounter.CRITICAL_AGE ? Grade.FAIL : Grade.WARN,
                        summary,
                        "PostgreSQL refuses writes at the limit, so end what holds the vacuum horizon, if it is old, and then vacuum the oldest tables")
                .withDetail("database " + counter.database())
                .withCommand(
                        commands.vacuumdb(counter.vacuumOption() + " " + counter.warningAge() / 2));
    }

    /// Multixacts with many members exhaust this space long before their age is high.
    private HealthFinding members(double use, WraparoundCounter multixact) {
        String summary = "%d%% of their space is used".formatted((int) (use * 100));
        if (use <= MEMBERS_WARNING) {
            return HealthFinding.ok(MEMBERS, summary);
        }
        return HealthFinding.problem(
                        MEMBERS,
                        use > MEMBERS_CRITICAL ? Grade.FAIL : Grade.WARN,
                        summary,
                        "statements that share row locks fail at the limit, so end old transactions, and then freeze the oldest tables")
                .withDetail("database " + multixact.database())
                .withCommand(
                        commands.vacuumdb(
                                "--freeze "
                                        + multixact.vacuumOption()
                                        + " "
                                        + Math.max(1, multixact.age() / 2)));
    }

    /// Among the holders of about the same age, the cause is reported and not its effects.
    private HealthFinding horizon(long warningAge) {
        long oldest = facts.holders().isEmpty() ? 0 : facts.holders().getFirst().age();
        ServerSurvey.HorizonHolder holder =
                facts.holders().stream()
                        .filter(it -> it.age() > 0 && it.age() >= oldest - oldest / 10)
                        .min(Comparator.comparing(ServerSurvey.HorizonHolder::kind))
                        .orElse(null);
        if (holder == null) {
            return HealthFinding.ok(HORIZON, "nothing holds back VACUUM");
        }
        String subject =
                switch (holder.kind()) {
                    case PREPARED_TRANSACTION -> "a prepared transaction";
                    case TRANSACTION, SNAPSHOT -> "a transaction";
                    case SLOT -> "a replication slot";
                    case STANDBY -> "a standby";
                };
        String summary =
                String.format(
                        Locale.ROOT, "%s holds back VACUUM by %,d transactions", subject, oldest);
        String detail =
                (holder.id().matches("\\d+")
                                        && holder.kind()
                                                != ServerSurvey.HolderKind.PREPARED_TRANSACTION
                                        && holder.role() != null
                                ? "process "
                                : "")
                        + holder.id()
                        + (holder.role() == null ? "" : ", role " + holder.role())
                        + (holder.database() == null ? "" : ", database " + holder.database());
        return (oldest > warningAge
                        ? remedy(holder, summary, warningAge)
                        : HealthFinding.ok(HORIZON, summary))
                .withDetail(detail);
    }

    private HealthFinding remedy(
            ServerSurvey.HorizonHolder holder, String summary, long warningAge) {
        Function<String, HealthFinding> warning =
                remedy -> HealthFinding.problem(HORIZON, Grade.WARN, summary, remedy);
        String database =
                Objects.requireNonNullElse(holder.database(), commands.maintenanceDatabase());
        String name = RemedyCommands.literal(holder.id());
        Member standby = view.member(holder.id());
        return switch (holder.kind()) {
            case TRANSACTION, SNAPSHOT ->
                    warning.apply("let the transaction finish, or end its session")
                            .withCommand(
                                    commands.psql(
                                            "SELECT pg_terminate_backend(" + holder.id() + ")"));
            case PREPARED_TRANSACTION ->
                    warning.apply(
                                    "commit it if its transaction manager has decided so, and otherwise roll it back")
                            .withCommand(
                                    commands.psql(database, List.of("ROLLBACK PREPARED " + name)));
            case SLOT ->
                    holder.isActive()
                            ? warning.apply(
                                    "make the slot's consumer catch up, or stop the consumer and drop the slot")
                            : warning.apply(
                                            "start the slot's consumer, or drop the slot if no consumer needs it")
                                    .withCommand(
                                            commands.psql(
                                                    database,
                                                    List.of(
                                                            "SELECT pg_drop_replication_slot("
                                                                    + name
                                                                    + ")")));
            case STANDBY ->
                    warning.apply(
                                    "end the old transactions on that standby, and look for an unused replication slot there")
                            .withCommand(
                                    standby == null
                                            ? null
                                            : commands.on(standby)
                                                    .psql(
                                                            "SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE backend_type = 'client backend' AND pid <> pg_backend_pid() AND age(backend_xmin) > "
                                                                    + warningAge));
        };
    }

    private HealthFinding checksums() {
        Long failures = facts.checksumFailures();
        if (failures == null) {
            return HealthFinding.ok(
                    CHECKSUMS,
                    "data checksums are off, so PostgreSQL does not detect damaged pages");
        } else if (failures == 0) {
            return HealthFinding.ok(CHECKSUMS, "no failures");
        }
        String summary =
                "%d read%s failed the checksum verification, so this member's data is damaged"
                        .formatted(failures, failures == 1 ? " has" : "s have");
        String databases =
                facts.databases().stream()
                        .filter(it -> it.checksumFailures() > 0)
                        .limit(5)
                        .map(it -> "database " + it.name())
                        .collect(Collectors.joining(", "));
        // A backup, or a standby with the tag clonefrom, may have the same damage.
        String reclone =
                "tamada node reinit --from-leader --wait --member " + RemedyCommands.word(self);
        Member leader = view.leaderMember();
        boolean isLeader =
                facts.isPrimary() || (leader != null && leader.name().value().equals(self));
        HealthFinding finding;
        if (!isLeader) {
            finding =
                    HealthFinding.problem(
                                    CHECKSUMS,
                                    Grade.FAIL,
                                    summary,
                                    "check its disk, and re-clone the member if the leader's data is intact")
                            .withCommand(reclone);
        } else if (view.members().size() > 1) {
            finding =
                    HealthFinding.problem(
                                    CHECKSUMS,
                                    Grade.FAIL,
                                    summary,
                                    "check its disk, switch over to a standby whose data is intact, and then re-clone this member")
                            .withCommand(
                                    "tamada switchover --leader "
                                            + RemedyCommands.word(self)
                                            + " && "
                                            + reclone);
        } else {
            finding =
                    HealthFinding.problem(
                            CHECKSUMS,
                            Grade.FAIL,
                            summary,
                            "check its disk, and restore a backup, because no standby has another copy");
        }
        return finding.withDetail(databases.isEmpty() ? "shared catalogs" : databases);
    }
}
