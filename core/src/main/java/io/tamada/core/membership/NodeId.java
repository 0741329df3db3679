package io.tamada.core.membership;

/// The id of a node for as long as its volume lives: random, made once, never an address.
/// It is the name of the node's etcd member, too.
public record NodeId(String value) implements Comparable<NodeId> {

    private static final int DIGITS = 32;

    public NodeId {
        if (!isValid(value)) {
            throw new IllegalArgumentException(
                    "a node id has 32 lower-case hexadecimal digits: '" + value + "'");
        }
    }

    static boolean isValid(String text) {
        return text.length() == DIGITS && text.chars().allMatch(NodeId::isHexDigit);
    }

    private static boolean isHexDigit(int character) {
        return (character >= '0' && character <= '9') || (character >= 'a' && character <= 'f');
    }

    @Override
    public int compareTo(NodeId other) {
        return value.compareTo(other.value);
    }

    @Override
    public String toString() {
        return value;
    }
}
