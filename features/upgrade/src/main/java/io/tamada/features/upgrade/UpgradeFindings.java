package io.tamada.features.upgrade;

import io.tamada.command.ReadableUnits;
import io.tamada.core.cluster.ClusterConfig;
import io.tamada.core.cluster.ClusterView;
import io.tamada.core.member.Member;
import io.tamada.core.member.MemberState;
import io.tamada.core.slot.SlotName;
import io.tamada.features.api.Diagnosis;
import io.tamada.postgres.config.ReplicationOrigins;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.stream.Collectors;

/// Turns the facts about a cluster into the findings of `tamada upgrade check`.
///
/// @param reports those of the members that have responded, by name.
record UpgradeFindings(
        ClusterView view,
        SourceFacts source,
        SortedMap<String, MemberUpgradeReport> reports,
        int major) {

    /// `pg_upgrade` keeps logical slots and the state of subscriptions of this version and later
    /// ones.
    private static final int FIRST_THAT_MIGRATES_SLOTS = 17;

    private static final int MAX_TEXT_LENGTH = 700;

    /// The bytes per second that a link of 1 Gbit/s carries.
    private static final long ASSUMED_COPY_RATE = 112L << 20;

    /// The time that a re-clone takes in addition to the copy.
    private static final Duration STANDBY_START_TIME = Duration.ofSeconds(10);

    private static final Duration LONG_WITHOUT_STANDBY = Duration.ofMinutes(10);

    void addTo(Diagnosis diagnosis) {
        if (major <= source.major()) {
            diagnosis.fail(
                    "version",
                    "the cluster already runs PostgreSQL " + source.major(),
                    "choose a later version");
            return;
        }
        members(diagnosis);
        String tie = UpgradeRules.tieToAnotherCluster(view);
        if (tie != null) {
            diagnosis.fail("other clusters", tie, "");
        }
        diagnosis.ok(
                "checksums",
                "data checksums are %s, and stay so".formatted(source.checksums() ? "on" : "off"));
        collations(diagnosis);
        space(diagnosis);
        replication(diagnosis);
        subscriptions(diagnosis);
        omittedByDump(diagnosis);
        clients(diagnosis);
        withoutStandby(diagnosis);
    }

    /// The repository has no backup of the new version yet, so all standbys copy the primary at the
    /// same time, and share its disk and its network link.
    private void withoutStandby(Diagnosis diagnosis) {
        long standbys = reports.size() - 1L;
        if (standbys < 1) {
            return;
        }
        long measured =
                reports.values().stream().mapToLong(MemberUpgradeReport::copyRate).max().orElse(0);
        long rate = measured > 0 ? measured : ASSUMED_COPY_RATE;
        Duration estimate = STANDBY_START_TIME.plusSeconds(source.bytes() * standbys / rate);
        String text =
                "the cluster will have no standby for about %s, while %s %s at %s/s (%s)"
                        .formatted(
                                ReadableUnits.duration(estimate),
                                standbys == 1 ? "one standby copies" : standbys + " standbys copy",
                                ReadableUnits.bytes(source.bytes())
                                        + (standbys == 1 ? "" : " each"),
                                ReadableUnits.bytes(rate / standbys),
                                measured > 0
                                        ? "derived from an earlier clone"
                                        : "assuming a link of 1 Gbit/s");
        if (estimate.compareTo(LONG_WITHOUT_STANDBY) < 0) {
            diagnosis.ok("standbys", text);
        } else {
            diagnosis.warn(
                    "standbys",
                    text,
                    "it cannot fail over during that time; an upgrade by changeover avoids this");
        }
    }

    private void members(Diagnosis diagnosis) {
        for (Member member : view.members()) {
            String name = member.name().value();
            MemberUpgradeReport report = reports.get(name);
            if (report == null && member.state() == MemberState.STOPPED) {
                diagnosis.warn(
                        name,
                        "the member is stopped",
                        "it is re-cloned when it returns, and needs PostgreSQL %d then"
                                .formatted(major));
            } else if (report == null) {
                diagnosis.fail(
                        name,
                        "the agent is not responding, or its release cannot upgrade",
                        "start it, or upgrade Tamada there");
            } else if (!report.installed().contains(major)) {
                diagnosis.fail(
                        name,
                        "PostgreSQL %d is not installed".formatted(major),
                        "install the server package of that version");
            } else {
                member(name, report, diagnosis);
            }
        }
    }

    private void member(String name, MemberUpgradeReport report, Diagnosis diagnosis) {
        List<String> missing =
                source.extensions().stream()
                        .filter(it -> !report.extensions().contains(it))
                        .toList();
        if (report.extensions().isEmpty()) {
            diagnosis.warn(
                    name,
                    "the extensions of PostgreSQL %d were not found in a usual directory"
                            .formatted(major),
                    "check that these are installed: " + String.join(", ", missing));
        } else if (missing.isEmpty()) {
            diagnosis.ok(name, "PostgreSQL %d and all extensions are installed".formatted(major));
        } else {
            diagnosis.fail(
                    name,
                    "these extensions are missing for PostgreSQL %d: %s"
                            .formatted(major, String.join(", ", missing)),
                    "install them, or drop them");
        }
        if (report.backupProblem() != null) {
            diagnosis.fail(name, "the new version could not be backed up", report.backupProblem());
        }
        if (report.layoutProblem() != null) {
            diagnosis.fail(
                    name, report.layoutProblem(), "an upgrade in place cannot move such data");
        }
    }

    private void collations(Diagnosis diagnosis) {
        if (!source.staleCollations().isEmpty()) {
            diagnosis.warn(
                    "collations",
                    "the collation library has changed since these databases were created: "
                            + String.join(", ", source.staleCollations()),
                    "reindex them before the upgrade, and run ALTER DATABASE ... REFRESH COLLATION VERSION");
        } else if (!source.icuDatabases().isEmpty()) {
            diagnosis.warn(
                    "collations",
                    "these databases use ICU: " + String.join(", ", source.icuDatabases()),
                    "if the new binaries use another version of ICU, reindex them after the upgrade");
        } else {
            diagnosis.ok(
                    "collations",
                    "all collations come from the operating system, which does not change");
        }
    }

    List<String> keepers() {
        return UpgradeRules.keepers(view, reports, source.bytes());
    }

    private void space(Diagnosis diagnosis) {
        String size = ReadableUnits.bytes(source.bytes());
        Member leader = view.leaderMember();
        MemberUpgradeReport own = leader == null ? null : reports.get(leader.name().value());
        if (!keepers().isEmpty()) {
            diagnosis.ok(
                    "disk space",
                    "the data (%s) is linked and not copied, and %s can keep the old version"
                            .formatted(size, String.join(" or ", keepers())));
        } else if (own != null && UpgradeRules.hasSpace(own, source.bytes())) {
            diagnosis.warn(
                    "disk space",
                    "no standby can keep the old version, so the primary copies %s while clients wait"
                            .formatted(size),
                    "a file system with reflinks, or a standby with enough free space, avoids that");
        } else {
            diagnosis.fail(
                    "disk space",
                    "no member has enough free space to keep the old version (%s)".formatted(size),
                    "add disk space on a standby");
        }
    }

    private void replication(Diagnosis diagnosis) {
        Set<String> ofMembers =
                view.members().stream()
                        .map(member -> SlotName.of(member.name().value()))
                        .collect(Collectors.toSet());
        List<SourceFacts.PresentSlot> others =
                source.slots().stream().filter(slot -> !ofMembers.contains(slot.name())).toList();
        for (SourceFacts.PresentSlot slot : others) {
            String subject = "slot " + slot.name();
            if (slot.isLogical() && source.major() >= FIRST_THAT_MIGRATES_SLOTS) {
                diagnosis.warn(
                        subject,
                        "pg_upgrade keeps a logical slot only if its consumer has read everything",
                        "keep the consumer running, or the upgrade is undone");
            } else if (slot.isLogical()) {
                diagnosis.fail(
                        subject,
                        "pg_upgrade would lose this logical slot",
                        "drop it, and set its consumer up again after the upgrade");
            } else if (slot.isActive()) {
                diagnosis.fail(
                        subject,
                        "a server that is not a member streams from it, and could not follow the new version",
                        "destroy or unfollow the follower, or stop that server");
            } else {
                diagnosis.warn(
                        subject,
                        "its standby is down",
                        "a member is re-cloned when it returns, but any other standby must be recreated");
            }
        }
        if (others.isEmpty()) {
            diagnosis.ok("slots", "only members have replication slots");
        }
    }

    private void subscriptions(Diagnosis diagnosis) {
        if (source.subscriptions().isEmpty()) {
            return;
        }
        String names = String.join(", ", source.subscriptions());
        if (source.major() >= FIRST_THAT_MIGRATES_SLOTS) {
            diagnosis.warn(
                    "subscriptions",
                    shortened(
                            "these continue after the upgrade, but would lack changes after a rollback: "
                                    + names),
                    "after a rollback, empty their tables and create them again");
            if (source.gainsOriginLimitIn(major)
                    && source.subscriptions().size() > ReplicationOrigins.DEFAULT_LIMIT) {
                diagnosis.warn(
                        "subscriptions",
                        "PostgreSQL %d limits them with a new parameter, whose default is too low"
                                .formatted(major),
                        "before the upgrade, run tamada config edit -p %s=%s"
                                .formatted(
                                        ReplicationOrigins.OWN_LIMIT, source.replicationSlots()));
            }
        } else {
            diagnosis.fail(
                    "subscriptions",
                    shortened("pg_upgrade would lose the tables and the position of " + names),
                    "disable each one, note its remote_lsn in pg_replication_origin_status, set its slot_name to NONE, and drop it;"
                            + " after the upgrade, create it with its former slot_name and with create_slot, copy_data and enabled set to false,"
                            + " call pg_replication_origin_advance with the noted position, and enable it");
        }
    }

    /// These belong to no database, so the comparison of the schemas does not find them.
    private void omittedByDump(Diagnosis diagnosis) {
        if (!source.globalSettings().isEmpty()) {
            diagnosis.warn(
                    "settings",
                    shortened(
                            "pg_upgrade would lose the settings of ALTER ROLE ALL: "
                                    + String.join(", ", source.globalSettings())),
                    "move them to the dynamic configuration before the upgrade");
        }
        if (!source.origins().isEmpty()) {
            diagnosis.warn(
                    "replication origins",
                    shortened(
                            "pg_upgrade would lose these origins and their positions: "
                                    + String.join(", ", source.origins())),
                    "stop the programs that use them, and note each remote_lsn in pg_replication_origin_status;"
                            + " after the upgrade, call pg_replication_origin_create and pg_replication_origin_advance");
        }
    }

    /// Limits a text that quotes another program or lists objects, because findings are stored in
    /// etcd.
    static String shortened(String text) {
        return text.length() <= MAX_TEXT_LENGTH ? text : text.substring(0, MAX_TEXT_LENGTH) + "...";
    }

    private void clients(Diagnosis diagnosis) {
        ClusterConfig config = Objects.requireNonNullElse(view.config(), ClusterConfig.DEFAULTS);
        if (config.pooling().pauses()) {
            diagnosis.ok(
                    "clients",
                    "clients of the read-write poolers wait, and direct clients are disconnected");
        } else {
            diagnosis.warn(
                    "clients",
                    "all clients are disconnected",
                    "with pooling in transaction mode, they would only wait");
        }
        if (config.synchronous().isOn() && config.synchronous().strict()) {
            diagnosis.warn(
                    "synchronous mode",
                    "in strict mode, commits wait until the first standby has copied "
                            + ReadableUnits.bytes(source.bytes()),
                    "turn synchronous_mode_strict off for the upgrade if that takes too long");
        }
    }
}
