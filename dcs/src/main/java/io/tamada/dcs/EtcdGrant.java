package io.tamada.dcs;

import io.tamada.dcs.kv.Bytes;
import io.tamada.dcs.kv.KeyRange;
import io.tamada.dcs.kv.Txn;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Describes the permission that an etcd user lacks. etcd's own error names neither the key nor
/// the user.
public final class EtcdGrant {

    private static final String DENIED = "etcdserver: permission denied";
    private static final String COMMAND = "etcdctl role grant-permission ";

    private EtcdGrant() {}

    /// Whether etcd has refused a request because its user lacks a permission.
    public static boolean isDenied(String reason) {
        return reason.contains(DENIED);
    }

    /// Returns the command at the end of a text of [#explain], or else the whole text.
    public static String commandIn(String reason) {
        return reason.substring(Math.max(0, reason.indexOf(COMMAND)));
    }

    /// Returns the reason of a denial, followed by the command that grants the permission.
    ///
    /// @param keys the keys and the prefixes of the request; at least one.
    /// @param role a role of the user; null if none is known.
    public static String explain(String reason, List<Bytes> keys, @Nullable String role) {
        return "%s; as etcd's user root, run: %s%s --prefix=true readwrite %s"
                .formatted(
                        reason,
                        COMMAND,
                        role == null ? "ROLE" : quoted(role),
                        quoted(prefixOf(keys)));
    }

    /// One grant covers all keys outside the cluster's prefix. If a request has such a key, that
    /// grant is the missing one, because no agent runs without access to the prefix.
    private static String prefixOf(List<Bytes> keys) {
        for (Bytes key : keys) {
            int outside = key.text().indexOf(ClusterKeys.OUTSIDE);
            if (outside >= 0) {
                return key.text().substring(0, outside + ClusterKeys.OUTSIDE.length());
            }
        }
        String first = keys.getFirst().text();
        return first.contains("/") ? first.substring(0, first.lastIndexOf('/') + 1) : first;
    }

    private static String quoted(String word) {
        return word.matches("[\\w./@:-]+") ? word : "'" + word.replace("'", "'\\''") + "'";
    }

    public static List<Bytes> keysOf(KeyRange range) {
        return switch (range) {
            case KeyRange.Key(Bytes key) -> List.of(key);
            case KeyRange.Prefix(Bytes prefix) -> List.of(prefix);
        };
    }

    public static List<Bytes> keysOf(Txn txn) {
        return Stream.concat(
                        txn.compares().stream().map(Txn.Compare::key),
                        Stream.concat(txn.then().stream(), txn.otherwise().stream())
                                .flatMap(op -> keysOf(op).stream()))
                .toList();
    }

    private static List<Bytes> keysOf(Txn.Op op) {
        return switch (op) {
            case Txn.Op.Put put -> List.of(put.key());
            case Txn.Op.Delete(Bytes key) -> List.of(key);
            case Txn.Op.Get(KeyRange range) -> keysOf(range);
            case Txn.Op.Nested(Txn nested) -> keysOf(nested);
        };
    }
}
