package io.tamada.core.member;

/// Where a member stands on its way back, as it tells the others.
///
/// @param attempt the number of the attempt in this rejoin stage, from 1.
/// @param reason why it is there; empty when there is nothing to say.
public record RejoinNote(RejoinStep step, int attempt, String reason) {}
