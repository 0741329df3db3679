package io.tamada.core.member;

/// The name of a member. It is unique in the cluster, and is the last part of the member's key in
/// etcd.
public record MemberName(String value) implements Comparable<MemberName> {

    public MemberName {
        if (value.isEmpty() || value.indexOf('/') >= 0) {
            throw new IllegalArgumentException(
                    "a member name must not be empty or contain a slash: '" + value + "'");
        }
    }

    @Override
    public int compareTo(MemberName other) {
        return value.compareTo(other.value);
    }

    @Override
    public String toString() {
        return value;
    }
}
