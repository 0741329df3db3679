package io.tamada.postgres.config;

import io.tamada.core.cluster.ClusterConfig;
import io.tamada.core.cluster.ClusterConfig.PostgresSection;
import io.tamada.core.cluster.ConfiguredRole;
import io.tamada.core.cluster.DivergedWalSettings;
import io.tamada.core.cluster.RemoteSource;
import io.tamada.core.postgres.ClientAdmission;
import io.tamada.core.postgres.StandbyNames;
import io.tamada.core.postgres.Upstream;
import io.tamada.core.slot.SlotName;
import io.tamada.postgres.config.ConfigurationFiles.Recovery;
import io.tamada.postgres.config.ServerTuning.TunedParameters;
import io.tamada.postgres.files.DirectoryWatch;
import io.tamada.postgres.files.StateDirectory;
import io.tamada.postgres.hooks.Scripts;
import io.tamada.postgres.hooks.Scripts.CustomBootstrap;
import io.tamada.postgres.hooks.Scripts.ReplicaMethod;
import io.tamada.postgres.settings.InstanceSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The effective configuration: the dynamic settings, the upstream that the server follows, and the
/// files that are generated from them.
public final class LiveConfiguration {

    private static final Logger LOG = LoggerFactory.getLogger(LiveConfiguration.class);

    private static final String APPLY_DELAY = "recovery_min_apply_delay";
    private static final int FIRST_TO_RELOAD_RESTORE_COMMAND = 14;

    /// The parameters that determine which WAL a standby replays before it leaves recovery.
    private static final Pattern OF_RECOVERY =
            Pattern.compile("restore_command|recovery_\\w+|max_standby_\\w+");

    /// The role that the server is going to have.
    public enum ServerRole {
        PRIMARY,
        STANDBY
    }

    private final ConfigurationFiles files;
    private final ServerParameterCheck check;
    private final UsableHba usableHba;
    private final ServerTuning tuning;
    private final InstanceSettings settings;
    private final DirectoryWatch directory;
    private final StateDirectory state;
    private final Supplier<Scripts> scripts;
    private volatile PostgresSection dynamic = ClusterConfig.DEFAULTS.postgres();
    private volatile DivergedWalSettings divergedWal = DivergedWalSettings.DEFAULTS;
    private volatile ClusterConfig.SyncSettings synchronous = ClusterConfig.SyncSettings.OFF;
    private volatile @Nullable RemoteSource remote;
    private volatile boolean feedback;
    private volatile boolean isKnown;
    private volatile boolean paused;

    /// This field does not use the lock of [#write], which may be held for seconds. The HA loop
    /// sets it and must not wait for child processes or a disk.
    private final AtomicReference<SyncChoice> choice =
            new AtomicReference<>(new SyncChoice(null, false, false));

    /// Whether no member of the source cluster has the name of this member.
    private volatile boolean ownNameThere;

    private volatile @Nullable Upstream upstream;
    private volatile boolean usesSlot = true;
    private volatile boolean detached;
    private volatile boolean wasDetached;
    private volatile @Nullable SortedMap<String, String> ofBackup;
    private volatile boolean overridesDelay;

    /// True for one write only: an ALTER SYSTEM after that is the operator's own.
    private volatile boolean removesDelay;

    private volatile boolean restoresByFiles;
    private volatile @Nullable String rewindRestoreCommand;
    private volatile TunedParameters tuned = TunedParameters.NONE;
    private List<String> logged = List.of();

    /// Whether the standby has been asked to leave recovery, or is about to be.
    private volatile BooleanSupplier isBeingPromoted = () -> false;

    /// The role whose settings were written last, and whether they were for a server in recovery.
    private volatile ConfiguredRole writtenRole = ConfiguredRole.REPLICA;

    private volatile ServerRole writtenPart = ServerRole.STANDBY;

    public LiveConfiguration(
            InstanceSettings settings,
            StateDirectory state,
            DirectoryWatch directory,
            Supplier<Scripts> scripts) {
        this.state = state;
        this.scripts = scripts;
        this.settings = settings;
        this.directory = directory;
        this.tuning = new ServerTuning(settings);
        this.files = new ConfigurationFiles(settings);
        this.usableHba = new UsableHba(settings, state, files.access());
        this.check = new ServerParameterCheck(settings, state, "parameter-check");
    }

    /// The synchronous replication settings for the next configuration file of a primary.
    ///
    /// @param file null for the initial value of synchronous mode, or for no value if the mode is
    ///     off.
    /// @param made false until a choice has been made; a running server keeps its settings until
    ///     then.
    /// @param isForPromotion whether the settings already apply to the standby, because it is about
    ///     to be promoted.
    private record SyncChoice(
            @Nullable SynchronousFile file, boolean made, boolean isForPromotion) {}

    /// Returns whether any setting that affects the server has changed.
    public boolean accept(ClusterConfig fresh) {
        boolean changed =
                !fresh.postgres().equals(dynamic)
                        || !fresh.synchronous().equals(synchronous)
                        || !Objects.equals(fresh.remote(), remote)
                        || fresh.slots().feedback() != feedback
                        || (fresh.synchronous().isOn() && fresh.pause() != paused);
        paused = fresh.pause();
        isKnown = true;
        feedback = fresh.slots().feedback();
        remote = fresh.remote();
        dynamic = fresh.postgres();
        divergedWal = fresh.divergedWal();
        synchronous = fresh.synchronous();
        return changed;
    }

    /// Sets the synchronous replication settings for the next file of a primary. Does not block.
    public void synchronize(StandbyNames names, ClientAdmission admission) {
        choice.set(new SyncChoice(new SynchronousFile(names.text(), admission), true, false));
    }

    /// Blocks clients and commits from the next write on, although the server is still a standby.
    public void blockForPromotion() {
        choice.set(
                new SyncChoice(
                        new SynchronousFile(StandbyNames.BLOCKED.text(), ClientAdmission.SHUT),
                        true,
                        true));
    }

    /// Ends that block for a server that remains a standby.
    public void abandonPromotion() {
        choice.updateAndGet(it -> new SyncChoice(it.file(), it.made(), false));
    }

    /// Returns the synchronous replication settings to write. A primary that the agent finds
    /// running keeps the settings in its file, because without them it would acknowledge commits
    /// that no standby has. A standby is prepared for its promotion. Returns null if synchronous
    /// mode is off and client connections are not blocked.
    ///
    /// @param before the choice at the start of the write. A later choice triggers another write.
    private @Nullable SynchronousFile synchronousFile(ServerRole part, SyncChoice before)
            throws IOException {
        SynchronousFile file = null;
        if (part == ServerRole.PRIMARY || before.isForPromotion()) {
            file = before.made() ? before.file() : files.synchronousFile();
        }
        boolean shut = file != null && file.admission() == ClientAdmission.SHUT;
        // A primary that is being demoted must keep waiting for its standbys until it has stopped.
        boolean counts = synchronous.isOn() || shut || (file != null && remote != null);
        boolean _ =
                choice.compareAndSet(
                        before,
                        new SyncChoice(counts ? file : null, true, before.isForPromotion()));
        if (!counts) {
            return null;
        }
        return file == null
                ? new SynchronousFile(
                        synchronous.strict() ? StandbyNames.BLOCKED.text() : "",
                        ClientAdmission.OPEN)
                : file;
    }

    /// Whether the dynamic configuration has been received. Until then, files would be written
    /// without it.
    public boolean isKnown() {
        return isKnown;
    }

    public PostgresSection dynamic() {
        return dynamic;
    }

    /// Sets how to find out that the standby is being promoted. It then gets the settings of the
    /// primary, so that they are in effect when it leaves recovery.
    public void promotesWhile(BooleanSupplier condition) {
        isBeingPromoted = condition;
    }

    /// Whether the files have the settings of another role than that of the running server.
    public boolean isWrittenForOtherRole(boolean inRecovery) {
        PostgresSection general = dynamic;
        ServerRole part = inRecovery ? ServerRole.STANDBY : ServerRole.PRIMARY;
        return general.byRole().isUsed()
                && (writtenPart != part || writtenRole != roleOf(part, general));
    }

    private ConfiguredRole roleOf(ServerRole part, PostgresSection general) {
        return part == ServerRole.PRIMARY || isBeingPromoted.getAsBoolean()
                ? ConfiguredRole.PRIMARY
                : general.byRole().standbyRole();
    }

    /// A standby that is being promoted keeps its recovery parameters. Without its
    /// `restore_command`, for example, it would not replay the WAL that only the archive has.
    private static PostgresSection settingsOf(
            ConfiguredRole role, ServerRole part, PostgresSection general) {
        PostgresSection own = general.in(role);
        if (part == ServerRole.PRIMARY || role != ConfiguredRole.PRIMARY) {
            return own;
        }
        SortedMap<String, String> ofStandby =
                new TreeMap<>(general.ofServer(/* inRecovery= */ true).parameters());
        ofStandby.keySet().removeIf(OF_RECOVERY.asMatchPredicate().negate());
        SortedMap<String, String> parameters = new TreeMap<>(own.parameters());
        parameters.putAll(ofStandby);
        return own.withParameters(parameters);
    }

    public DivergedWalSettings divergedWal() {
        return divergedWal;
    }

    /// The cluster that this one follows; null for none.
    public @Nullable RemoteSource remote() {
        return remote;
    }

    /// @return whether the value has changed.
    public boolean useOwnNameThere(boolean isFree) {
        boolean changed = isFree != ownNameThere;
        ownNameThere = isFree;
        return changed;
    }

    /// The slot that this member uses on the cluster that it follows; null for none.
    public @Nullable String slotThere() {
        RemoteSource source = remote;
        return source == null ? null : slotOn(source);
    }

    /// Whether a standby can restore WAL from an archive.
    public boolean restores() {
        RemoteSource source = remote;
        if (source != null && source.restoreCommand() != null) {
            return true;
        }
        String command = chosen("restore_command");
        return command == null ? restoresByFiles : !command.isBlank();
    }

    /// Returns the configured value of a recovery parameter, or null if only the server's own files
    /// can set it.
    private @Nullable String chosen(String name) {
        String value = dynamic.recoveryConf().get(name);
        if (value == null) {
            value = settings.parameters().get(name);
        }
        return value == null
                ? dynamic.ofServer(/* inRecovery= */ true).parameters().get(name)
                : value;
    }

    /// Records whether the server's own files, such as those of a backup, set `restore_command`.
    public void restoresByFiles(boolean restores) {
        restoresByFiles = restores;
    }

    /// Sets a `restore_command` for the duration of a rewind; null removes it.
    public void restoreForRewind(@Nullable String command) {
        rewindRestoreCommand = command;
    }

    /// The methods for creating a standby; empty if only pg_basebackup is used.
    public List<ReplicaMethod> replicaMethods() {
        return scripts.get().replicaMethods(remote);
    }

    public void follow(@Nullable Upstream newUpstream) {
        follow(newUpstream, /* withSlot= */ true);
    }

    public void follow(@Nullable Upstream newUpstream, boolean withSlot) {
        usesSlot = withSlot;
        upstream = newUpstream;
    }

    /// Keeps the upstream of a standby that the agent has found running. After a detachment, the
    /// server's report may be outdated.
    public void adoptUpstream(@Nullable Upstream reported) {
        if (upstream == null && !wasDetached) {
            upstream = reported;
        }
    }

    /// While a standby is detached, its files name no upstream, whoever asks for one. The former
    /// upstream is forgotten, because it may be a deposed primary.
    public void setDetached(boolean value) {
        wasDetached = true;
        upstream = null;
        detached = value;
    }

    /// Sets the recovery settings of a manually restored backup that starts as a primary; null for
    /// none.
    public void recoverBy(@Nullable SortedMap<String, String> recovery) {
        ofBackup = recovery;
    }

    /// Whether the standby that starts is a backup that came with an apply delay, which is ignored.
    public void overrideInheritedDelay(boolean value) {
        overridesDelay = value;
        removesDelay = value;
    }

    public @Nullable Upstream upstream() {
        return upstream;
    }

    public RestartCheck restartCheck() {
        return new RestartCheck(settings, state, directory, this);
    }

    public ConfigurationFiles files() {
        return files;
    }

    /// Makes the next write size the parameters to the node as it is then.
    public void measureNodeAgain() {
        tuning.expire();
    }

    /// The result of writing the files.
    public record Written(ServerParameters parameters, boolean changed) {}

    /// Writes the files for a server that has, or is going to have, this role.
    public synchronized Written write(ServerRole part) throws IOException, InterruptedException {
        SyncChoice before = choice.get();
        PostgresSection general = dynamic;
        ConfiguredRole role = roleOf(part, general);
        PostgresSection own = settingsOf(role, part, general);
        SortedMap<String, Integer> minimums =
                part == ServerRole.STANDBY || state.isRestored()
                        ? directory.standbyMinimums()
                        : new TreeMap<>();
        ServerParameters wished =
                ServerParameters.of(settings, own, minimums, directory.serverMajor());
        if (own.tuning().enabled()) {
            // The user's values can be read only when this file is in its place.
            new BaseConfiguration(settings).provide();
        }
        tuned = tuning.parameters(own);
        ServerParameters parameters = wished.without(check.refused(wished.all())).withTuned(tuned);
        if (feedback || parameters.keepsFailoverSlots()) {
            parameters = parameters.withFeedback();
        }
        if (part == ServerRole.STANDBY && state.owesWal()) {
            parameters = parameters.withAllWalKept();
        }
        if (part == ServerRole.STANDBY && overridesDelay && chosen(APPLY_DELAY) == null) {
            parameters = parameters.withValue(APPLY_DELAY, "0");
        }
        parameters = parameters.with(DataRequirements.lacking(settings, own, parameters));
        SynchronousFile wanted = synchronousFile(part, before);
        if (wanted != null) {
            parameters = parameters.withSynchronous(wanted, paused);
        }
        if (!parameters.notes().equals(logged)) {
            logged = parameters.notes();
            for (String note : logged) {
                LOG.warn("{}", note);
            }
        }
        ConfiguredRole former = part == ServerRole.STANDBY ? general.byRole().standbyRole() : role;
        if (part == ServerRole.PRIMARY || role != ConfiguredRole.PRIMARY) {
            usableHba.checkInAdvance(general, parameters);
        }
        own = own.withHba(usableHba.lines(general, role, former, parameters));
        ClientAdmission admission = wanted == null ? ClientAdmission.OPEN : wanted.admission();
        boolean changed = files.access().prepareFor(role, general, admission);
        changed |= files.write(parameters, own, recovery(part), wanted, passwordless());
        writtenRole = role;
        writtenPart = part;
        removesDelay = false;
        return new Written(parameters, changed);
    }

    /// Writes only the client authentication files. This is for a server that refuses the agent's
    /// login, so that only its signal file shows its role.
    ///
    /// @return whether anything has changed.
    public synchronized boolean writeAccess() throws IOException {
        SynchronousFile file = files.synchronousFile();
        ClientAdmission admission = file == null ? ClientAdmission.OPEN : file.admission();
        boolean isStandby = Files.exists(settings.dataDirectory().resolve("standby.signal"));
        PostgresSection general = dynamic;
        ConfiguredRole role = roleOf(isStandby ? ServerRole.STANDBY : ServerRole.PRIMARY, general);
        PostgresSection own = general.in(role);
        boolean restored = files.access().prepareFor(role, general, admission);
        return files.access()
                        .write(
                                ServerParameters.of(settings, own, Map.of()),
                                own,
                                admission,
                                passwordless())
                || restored;
    }

    private Recovery recovery(ServerRole part) {
        Upstream followed = part == ServerRole.STANDBY && !detached ? upstream : null;
        RemoteSource source = remote;
        if (part == ServerRole.STANDBY && source != null) {
            boolean leads = Objects.equals(followed, Upstream.of(source));
            SortedMap<String, String> its = standbyRecovery();
            putIfAny(its, "restore_command", source.restoreCommand());
            putIfAny(its, "archive_cleanup_command", source.archiveCleanupCommand());
            if (leads) {
                putIfAny(its, APPLY_DELAY, source.applyDelay());
            }
            return new Recovery(
                    followed,
                    leads ? slotOn(source) : ownSlot(),
                    its,
                    false,
                    leads && !ownNameThere);
        }
        return new Recovery(
                followed,
                ownSlot(),
                recoverySettings(part),
                part == ServerRole.PRIMARY && !state.isRestored(),
                false);
    }

    private @Nullable String ownSlot() {
        return usesSlot && dynamic.useSlots() ? SlotName.of(settings.memberName()) : null;
    }

    /// The configured slot is often a member name, so it is converted in the same way.
    private @Nullable String slotOn(RemoteSource source) {
        String slot = source.slot();
        return slot == null || !dynamic.useSlots() ? null : SlotName.of(slot);
    }

    /// Omits recovery targets, as Patroni does. A standby that reached one would pause or leave
    /// recovery.
    private SortedMap<String, String> standbyRecovery() {
        SortedMap<String, String> conf = ofStandby(dynamic);
        if (removesDelay && chosen(APPLY_DELAY) == null) {
            conf.put(APPLY_DELAY, "0");
        }
        return conf;
    }

    static SortedMap<String, String> ofStandby(PostgresSection part) {
        SortedMap<String, String> conf = new TreeMap<>(part.recoveryConf());
        conf.keySet().removeIf(name -> name.toLowerCase(Locale.ROOT).startsWith("recovery_target"));
        return conf;
    }

    private static void putIfAny(
            SortedMap<String, String> settings, String name, @Nullable String value) {
        if (value != null) {
            settings.put(name, value);
        }
    }

    /// The superuser whose password is not known yet, or null.
    private @Nullable String passwordless() {
        return state.isForeignPassword() ? settings.roles().superuser().name() : null;
    }

    /// Returns null if the recovery settings of a restored backup must be left unchanged.
    private @Nullable SortedMap<String, String> recoverySettings(ServerRole part) {
        if (part == ServerRole.STANDBY) {
            SortedMap<String, String> conf = standbyRecovery();
            if (detached && directory.knownMajor() >= FIRST_TO_RELOAD_RESTORE_COMMAND) {
                // Requests to a remote archive would delay the pledge and the promotion.
                conf.put("restore_command", "");
            }
            return conf;
        }
        // pg_rewind reads restore_command from the files of the primary that it rewinds.
        SortedMap<String, String> known = new TreeMap<>();
        putIfAny(known, "restore_command", dynamic.recoveryConf().get("restore_command"));
        RemoteSource source = remote;
        if (source != null) {
            putIfAny(known, "restore_command", source.restoreCommand());
        }
        putIfAny(known, "restore_command", rewindRestoreCommand);
        SortedMap<String, String> backup = ofBackup;
        if (backup != null && state.isRestored()) {
            known.putAll(backup);
            return known;
        }
        CustomBootstrap custom = scripts.get().bootstrap();
        if (custom == null || !state.isRestored()) {
            return known;
        }
        return custom.recoveryConf().isEmpty() ? null : custom.recoveryConf();
    }

    /// The parameters that the server should have.
    public WantedParameters wanted() {
        ServerParameters parameters =
                ServerParameters.of(
                        settings, dynamic.in(writtenRole), Map.of(), directory.knownMajor());
        SortedMap<String, String> all = new TreeMap<>(tuned.leading());
        all.putAll(tuned.trailing());
        all.putAll(parameters.all());
        return new WantedParameters(parameters.controlled(), all);
    }

    /// The controlled parameters as configured for the cluster, without the temporary minimums of a
    /// standby.
    public SortedMap<String, String> wantedControlled() {
        return ServerParameters.of(settings, dynamic, Map.of(), directory.knownMajor())
                .controlled();
    }
}
