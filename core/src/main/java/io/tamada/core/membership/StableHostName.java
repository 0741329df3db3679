package io.tamada.core.membership;

/// A name that lasts longer than the address behind it, for everybody who uses that address: as a
/// container's is on its network, where each start may bring another address. All voters that come
/// back elsewhere at once would not find each other by addresses.
public record StableHostName(String address, String name) {}
