package io.tamada.features.address;

import io.tamada.core.cluster.ClusterView;
import io.tamada.core.loop.Snapshot;
import io.tamada.core.member.Member;
import io.tamada.core.time.Monotonic;
import io.tamada.dcs.codec.ClusterConfigCodec;
import io.tamada.dcs.kv.Bytes;
import io.tamada.features.address.shared.SharedAddress;
import io.tamada.features.api.ClientPorts;
import io.tamada.features.api.Diagnosis;
import io.tamada.features.api.Feature;
import io.tamada.features.api.FeatureContext;
import io.tamada.platform.os.VirtualIp;
import io.tamada.platform.process.AddressProgram;
import io.tamada.platform.runtime.Waker;
import io.tamada.platform.settings.ClusterSettings;
import io.tamada.platform.settings.SettingValues;
import io.tamada.rest.api.ApiJson;
import io.tamada.rest.status.FeatureReport;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Runs the [AddressKeeper] while the cluster has a virtual IP address. It has no thread before.
final class AddressFeature implements Feature, SharedAddress {

    private static final Logger LOG = LoggerFactory.getLogger(AddressFeature.class);

    private static final Duration INTERVAL = Duration.ofMillis(500);

    /// The interval while this node waits for the address, or for another node to take it.
    private static final Duration HURRIED_INTERVAL = Duration.ofMillis(150);

    private static final Duration HURRY = Duration.ofSeconds(10);
    private static final Duration PEER_TIMEOUT = Duration.ofSeconds(1);
    private static final String SUBJECT = "virtual IP address";

    private final FeatureContext context;
    private final AddressProgram helper = new AddressProgram();
    private final Waker waker = new Waker();

    private String lastConfig = "";
    private @Nullable Thread thread;
    private volatile @Nullable VirtualIp wanted;
    private volatile @Nullable String preferred;
    private volatile @Nullable AddressKeeper keeper;
    private volatile @Nullable AddressRoute route;
    private volatile @Nullable CloseReason closing;

    AddressFeature(FeatureContext context) {
        this.context = context;
    }

    private Bytes keyPrefix() {
        return context.cluster().keys().virtualIp;
    }

    @Override
    public void observe(Snapshot snapshot) {
        if ((snapshot.view() == null && !snapshot.holdsPinnedLock())
                || snapshot.config().json().equals(lastConfig)) {
            return;
        }
        lastConfig = snapshot.config().json();
        SettingValues values = ClusterConfigCodec.values(snapshot.config());
        wanted = VirtualIp.parse(values.find(ClusterSettings.VIRTUAL_IP));
        preferred = values.find(AddressProvider.PREFERRED_NODE);
        if (wanted != null && thread == null) {
            context.onKeyChange(keyPrefix(), waker::wake);
            thread = context.threads().start("virtual-ip", this::run);
        }
        waker.wake();
    }

    @Override
    public Duration observationInterval() {
        return UNTIL_CHANGE;
    }

    private void run() throws InterruptedException, IOException {
        Monotonic settledAt = context.clock().now();
        while (closing == null) {
            AddressKeeper current = keeperFor(wanted);
            Monotonic began = context.clock().now();
            if (current != null) {
                step(current);
                noteRoute(current);
                boolean isSettled =
                        current.claims().holder() != null
                                && current.status().held() == current.claims().isHeldBy(self());
                settledAt = isSettled ? began : settledAt;
            }
            boolean isHurried = !settledAt.equals(began) && began.isBefore(settledAt.plus(HURRY));
            Duration left =
                    (isHurried ? HURRIED_INTERVAL : INTERVAL)
                            .minus(began.until(context.clock().now()));
            var _ = waker.sleep(Collections.max(List.of(left, Duration.ofMillis(20))));
        }
        AddressKeeper last = keeper;
        if (last != null && closing == CloseReason.SERVER_STOPPED) {
            last.leave();
        } else if (last != null) {
            last.bridgeRestart();
        }
    }

    /// A bug in one step must not cost the cluster its address.
    private void step(AddressKeeper current) {
        try {
            current.step(facts());
        } catch (RuntimeException bug) {
            LOG.error("keeping the virtual IP address has failed, which is a bug; continuing", bug);
        }
    }

    private String self() {
        return context.settings().name().value();
    }

    private @Nullable AddressKeeper keeperFor(@Nullable VirtualIp address) throws IOException {
        AddressKeeper current = keeper;
        if (current != null && !current.address().equals(address)) {
            current.leave();
            current = null;
            route = null;
        }
        if (current == null && address != null) {
            var store =
                    new ClaimStore(
                            Objects.requireNonNull(context.etcd()).kv(), keyPrefix(), self());
            current =
                    new AddressKeeper(
                            self(),
                            address,
                            store,
                            mover(address),
                            this::majorityConfirms,
                            context.clock());
        }
        keeper = current;
        return current;
    }

    private AddressMover mover(VirtualIp address) throws IOException {
        String command = context.settings().values().find(AddressProvider.COMMAND);
        if (command == null) {
            return new AddressMover.KernelMover(helper, address);
        }
        Path directory =
                Files.createDirectories(context.stateDirectory().resolve(AddressProvider.NAME));
        return new CommandMover(
                command, address, directory.resolve("acquire.log"), context.clock());
    }

    /// All holders must offer the same ports, so HAProxy counts only in a cluster without pooling.
    private AddressKeeper.NodeFacts facts() {
        Snapshot snapshot = Objects.requireNonNull(context.snapshot());
        ClientPorts.ProxyPorts proxy = context.features().find(ClientPorts.ProxyPorts.class);
        ClientPorts ports;
        if (snapshot.config().pooling().enabled()) {
            ClientPorts.PoolerPorts poolers =
                    context.features().find(ClientPorts.PoolerPorts.class);
            ports = poolers == null ? null : poolers.poolerPorts();
        } else {
            ports = proxy == null ? null : proxy.proxyPorts();
        }
        return new AddressKeeper.NodeFacts(
                ports,
                proxy == null ? 0 : proxy.directPort(),
                isLeader(snapshot),
                preferred,
                Objects.requireNonNull(context.etcd()).raftTerm(),
                snapshot.holdsPinnedLock());
    }

    private boolean isLeader(Snapshot snapshot) {
        Member leader = snapshot.view() == null ? null : snapshot.view().leaderMember();
        return leader != null && leader.name().value().equals(self());
    }

    /// The route outlasts the moments in which no node holds the address.
    private void noteRoute(AddressKeeper current) {
        AddressClaims claims = current.claims();
        AddressClaims.AddressCandidate holder =
                claims.holder() == null ? null : claims.candidates().get(claims.holder().name());
        if (holder != null) {
            // A printed URL must work with every node that can become the holder.
            boolean isEverywhere =
                    claims.candidates().values().stream()
                            .allMatch(it -> it.directPort() == holder.directPort());
            route =
                    new AddressRoute(
                            current.address().host(),
                            holder.ports(),
                            isEverywhere ? holder.directPort() : 0);
        }
    }

    private boolean majorityConfirms() {
        ClusterView view = Objects.requireNonNull(context.snapshot()).view();
        if (view == null) {
            return false;
        }
        List<Member> others =
                view.members().stream().filter(it -> !it.name().value().equals(self())).toList();
        String path = FeatureReport.PATH + "/" + AddressProvider.NAME;
        long confirmations =
                context.cluster().members().get(others, path, PEER_TIMEOUT).stream()
                        .map(response ->
                                ApiJson.parse(response.body()).at("/status/holder").asString(""))
                        .filter(self()::equals)
                        .count();
        return 2 * (confirmations + 1) > others.size() + 1;
    }

    @Override
    public @Nullable AddressRoute route() {
        return route;
    }

    @Override
    public AddressKeeper.@Nullable AddressStatus status() {
        AddressKeeper current = keeper;
        return current == null ? null : current.status();
    }

    @Override
    public void check(Diagnosis diagnosis) {
        AddressKeeper.AddressStatus status = status();
        Snapshot snapshot = context.snapshot();
        if (status == null || snapshot == null) {
            return;
        }
        if (status.held()
                && isLeader(snapshot)
                && snapshot.view() != null
                && snapshot.view().members().size() > 1) {
            diagnosis.warn(
                    SUBJECT,
                    "the primary's node has %s, so its loss would close all connections"
                            .formatted(status.address()),
                    "to move the address, which closes them once, set tamada.virtual_ip_node");
        } else if (status.held()) {
            diagnosis.ok(SUBJECT, "this node has " + status.address());
        } else if (status.problem() != null) {
            boolean isUnserved = status.holder() == null || status.holder().equals(self());
            diagnosis.add(
                    new Diagnosis.DoctorFinding(
                            isUnserved ? Diagnosis.Grade.FAIL : Diagnosis.Grade.WARN,
                            SUBJECT,
                            "this node cannot take %s: %s"
                                    .formatted(status.address(), status.problem()),
                            "see how-to/one-address.md in the manual"));
        }
    }

    @Override
    public void close(CloseReason reason) throws InterruptedException {
        closing = reason;
        waker.wake();
        if (thread != null) {
            var _ = thread.join(AddressKeeper.LIFETIME);
        }
    }
}
