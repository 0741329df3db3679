package io.tamada.core.membership;

/// Whether the managed etcd of this node has other nodes on record.
public enum Neighbors {
    /// This node runs the only etcd member, and no other node has asked to join.
    NONE,
    /// Other nodes exist. An agent with an external etcd always has to assume that.
    SOME,
    /// The members or the records of the nodes have not been read.
    UNKNOWN
}
