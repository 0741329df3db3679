package io.tamada.features.api;

import io.tamada.core.cluster.ClusterView;
import io.tamada.core.cluster.EventKind;
import io.tamada.core.member.Member;
import io.tamada.core.member.MemberName;
import io.tamada.dcs.ClusterKeys;
import io.tamada.dcs.codec.ClusterViewCodec;
import io.tamada.dcs.kv.Bytes;
import io.tamada.dcs.kv.EtcdKv;
import io.tamada.dcs.kv.KeyRange;
import io.tamada.platform.http.PeerRequest;
import io.tamada.platform.http.WebRequests;
import io.tamada.rest.api.ApiJson;
import io.tamada.rest.api.UnavailableException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/// A cluster in memory, for the tests of a feature. Its etcd works, and a test or a model supplies
/// the members and their REST API.
public final class FakeCluster {
    public static final ClusterKeys KEYS = new ClusterKeys("/service/", "shop");

    /// Answers a request that an agent has sent to a member.
    public interface MemberHandler {
        WebRequests.WebResult respond(Member member, PeerRequest request);
    }

    public final MemoryEtcd etcd;
    public final List<EventKind> events = new ArrayList<>();

    /// What the agents see. By default, that is what etcd contains.
    public Supplier<ClusterView> view = this::stored;

    public MemberHandler handler =
            (_, _) -> new WebRequests.WebResult.NoResponse("connection refused");

    private final ClusterViewCodec codec = new ClusterViewCodec(_ -> {});
    private ClusterView decoded = ClusterView.EMPTY;

    public FakeCluster() {
        this(new MemoryEtcd());
    }

    public FakeCluster(MemoryEtcd etcd) {
        this.etcd = etcd;
    }

    public static WebRequests.WebResult ok(Object document) {
        return new WebRequests.WebResult.Responded(200, ApiJson.text(document));
    }

    /// Returns a key of the cluster, such as `leader`.
    public static Bytes key(String name) {
        return Bytes.utf8(KEYS.prefix().text() + name);
    }

    /// Decodes the keys in etcd as the HA loop does.
    public ClusterView stored() {
        synchronized (etcd) {
            if (decoded.revision() != etcd.revision()) {
                decoded = decode();
            }
            return decoded;
        }
    }

    private ClusterView decode() {
        Map<String, EtcdKv.KeyValue> byName = new HashMap<>();
        for (EtcdKv.KeyValue key : etcd.get(new KeyRange.Prefix(KEYS.prefix()))) {
            byName.put(key.key().text().substring(KEYS.prefix().text().length()), key);
        }
        return codec.decode(etcd.revision(), byName);
    }

    /// Returns the access of one member's agent.
    public ClusterAccess access(String member) {
        return new ClusterAccess() {
            @Override
            public Member self() {
                return Member.at(new MemberName(member), "http://" + member);
            }

            @Override
            public ClusterKeys keys() {
                return KEYS;
            }

            @Override
            public ClusterView view() throws UnavailableException {
                if (etcd.isDown) {
                    throw UnavailableException.ofEtcd("timeout");
                }
                return lastView();
            }

            @Override
            public ClusterView lastView() {
                return view.get();
            }

            @Override
            public boolean isPrimaryLeader() {
                Member primary = lastView().runningPrimary();
                return primary != null && primary.name().value().equals(member);
            }

            @Override
            public EtcdKv kv() {
                return etcd;
            }

            @Override
            public MemberClient members() {
                return new MemberClient(
                        (members, request, _) ->
                                members.stream().map(it -> handler.respond(it, request)).toList(),
                        "Basic agent");
            }

            @Override
            public void record(EventKind kind, String subject, String text, String actor) {
                events.add(kind);
            }
        };
    }
}
