package io.tamada.cli.explain;

import org.jspecify.annotations.Nullable;

/// One entry of `rules.txt`. Commands and settings in its texts are enclosed in backticks.
///
/// @param meaning the situation, what the agent does, and the effect on clients.
/// @param action what the operator should check or run.
/// @param manual the page with more information, relative to `docs/`; null if there is none.
record RuleExplanation(String code, String meaning, String action, @Nullable String manual) {}
