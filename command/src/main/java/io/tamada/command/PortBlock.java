package io.tamada.command;

/// The ten ports that are reserved for one dedicated cluster. They are the same on every machine.
public record PortBlock(int first) {

    public static final int SIZE = 10;
    public static final int LOWEST = 1024;

    /// The kernel assigns the ports from 32768 to outgoing connections.
    public static final int HIGHEST = 32_768 - SIZE;

    public int postgres() {
        return first;
    }

    public int api() {
        return first + 1;
    }

    /// The peer port of etcd is the next one.
    public int etcd() {
        return first + 2;
    }

    /// The read-only pooler has the next port.
    public int pooler() {
        return first + 4;
    }

    public PortBlock next() {
        return new PortBlock(first + SIZE);
    }

    public boolean overlaps(PortBlock other) {
        return Math.abs(first - other.first) < SIZE;
    }
}
