package io.tamada.node;

/// The event of a completed `tamada node recover-etcd`.
///
/// @param text includes the warning that the operator has accepted.
/// @param actor empty if it is not known who ran the command.
public record ForcedPromotion(String text, String actor) {}
