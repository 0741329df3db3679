package io.tamada.features.address;

import io.tamada.dcs.kv.Bytes;
import io.tamada.dcs.kv.EtcdKv;
import io.tamada.dcs.kv.KeyRange;
import io.tamada.dcs.kv.Txn;
import io.tamada.features.address.AddressClaims.AddressCandidate;
import io.tamada.features.address.AddressClaims.AddressHolder;
import io.tamada.rest.api.ApiJson;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Keeps the [AddressClaims] in etcd. The keys of a node are on one short lease, which is not that
/// of its member, so the address moves quickly whatever the `ttl` is.
final class ClaimStore {

    static final Duration LEASE = Duration.ofSeconds(2);

    /// A slow etcd must leave time to ask the other members before the address expires.
    private static final Duration TIMEOUT = Duration.ofMillis(700);

    private static final String HOLDER = "holder";
    private static final String CANDIDATES = "candidates/";

    private final EtcdKv kv;
    private final String prefix;
    private final String self;
    private long lease;
    private long holderLease;
    private long candidateLease;

    ClaimStore(EtcdKv kv, Bytes prefix, String self) {
        this.kv = kv;
        this.prefix = prefix.text();
        this.self = self;
    }

    private Bytes key(String name) {
        return Bytes.utf8(prefix + name);
    }

    /// Renews the lease, publishes whether this node is a candidate, and reads the claims.
    AddressClaims exchange(@Nullable AddressCandidate own) throws IOException {
        if (lease == 0 || kv.leaseKeepAliveOnce(lease, TIMEOUT).orThrow().ttlSeconds() <= 0) {
            lease = kv.leaseGrant(LEASE.toSeconds(), TIMEOUT).orThrow().leaseId();
        }
        AddressClaims claims = read();
        if (Objects.equals(own, claims.candidates().get(self))
                && (own == null || candidateLease == lease)) {
            // The key of the holder may still be on the lease of an earlier agent.
            if (claims.isHeldBy(self) && holderLease != lease) {
                var _ = claim(claims, Objects.requireNonNull(claims.holder()));
                return read();
            }
            return claims;
        }
        Bytes key = key(CANDIDATES + self);
        Txn.Op change =
                own == null
                        ? new Txn.Op.Delete(key)
                        : new Txn.Op.Put(key, Bytes.utf8(ApiJson.text(own)), lease);
        var _ = kv.txn(new Txn(List.of(), List.of(change), List.of()), TIMEOUT).orThrow();
        return read();
    }

    private AddressClaims read() throws IOException {
        AddressHolder holder = null;
        long revision = 0;
        SortedMap<String, AddressCandidate> candidates = new TreeMap<>();
        for (EtcdKv.KeyValue entry :
                kv.range(new KeyRange.Prefix(key("")), TIMEOUT).orThrow().kvs()) {
            String name = entry.key().text().substring(prefix.length());
            if (name.equals(HOLDER)) {
                holder = ApiJson.read(entry.value().text(), AddressHolder.class);
                revision = entry.modRevision();
                holderLease = entry.leaseId();
            } else if (name.startsWith(CANDIDATES)) {
                candidates.put(
                        name.substring(CANDIDATES.length()),
                        ApiJson.read(entry.value().text(), AddressCandidate.class));
                candidateLease = name.equals(CANDIDATES + self) ? entry.leaseId() : candidateLease;
            }
        }
        return new AddressClaims(holder, revision, candidates);
    }

    /// @return false if the holder has changed since `seen`.
    boolean claim(AddressClaims seen, AddressHolder holder) throws IOException {
        return replaceHolder(
                seen, new Txn.Op.Put(key(HOLDER), Bytes.utf8(ApiJson.text(holder)), lease));
    }

    /// Keeps this node's claim for longer, while no agent renews it.
    boolean extend(AddressClaims seen, Duration time) throws IOException {
        lease = kv.leaseGrant(time.toSeconds(), TIMEOUT).orThrow().leaseId();
        return claim(seen, Objects.requireNonNull(seen.holder()));
    }

    void vacate(AddressClaims seen) throws IOException {
        var _ = replaceHolder(seen, new Txn.Op.Delete(key(HOLDER)));
    }

    private boolean replaceHolder(AddressClaims seen, Txn.Op change) throws IOException {
        var isUnchanged = new Txn.Compare.ModRevisionIs(key(HOLDER), seen.revision());
        return kv.txn(new Txn(List.of(isUnchanged), List.of(change), List.of()), TIMEOUT)
                .orThrow()
                .succeeded();
    }
}
